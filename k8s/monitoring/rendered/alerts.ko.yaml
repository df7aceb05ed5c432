# Generated from tools/monitoring/alerts.ts: change that file and run "bun run rendered".
groups:
  - name: metallb.rules
    rules:
      - alert: MetalLBStaleConfig
        expr: metallb_k8s_client_config_stale_bool == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: 설정 오브젝트가 거부되었습니다"
          description: 나머지 오브젝트는 적용되어 있습니다. 어떤 오브젝트가 왜 거부되었는지는 kubectl get configurationstates -A와 콘솔에 나옵니다.
      - alert: MetalLBConfigNotLoaded
        expr: metallb_k8s_client_config_loaded_bool == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: 설정을 읽지 못했습니다"
          description: API 서버가 응답하지 않거나 접근을 거부합니다. 파드 로그를 확인하세요.
      - alert: MetalLBAddressPoolExhausted
        expr: max by (pool) (metallb_allocator_addresses_in_use_total) >= max by (pool) (metallb_allocator_addresses_total)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "풀 {{ $labels.pool }}: 남은 주소가 없습니다"
          description: 이 풀을 요청하는 다음 서비스는 주소를 받지 못합니다. 범위를 추가하거나 풀을 새로 만드세요.
      - alert: MetalLBAddressPoolUsage75Percent
        expr: max by (pool) (metallb_allocator_addresses_in_use_total) / max by (pool) (metallb_allocator_addresses_total) * 100 > 75
        labels:
          severity: warning
        annotations:
          summary: "풀 {{ $labels.pool }}: 주소의 75% 넘게 사용 중입니다"
          description: 주소의 {{ printf "%.0f" $value }} %를 사용 중입니다. 범위를 추가하거나 풀을 새로 만드세요.
      - alert: MetalLBAddressPoolUsage85Percent
        expr: max by (pool) (metallb_allocator_addresses_in_use_total) / max by (pool) (metallb_allocator_addresses_total) * 100 > 85
        labels:
          severity: warning
        annotations:
          summary: "풀 {{ $labels.pool }}: 주소의 85% 넘게 사용 중입니다"
          description: 주소의 {{ printf "%.0f" $value }} %를 사용 중입니다. 범위를 추가하거나 풀을 새로 만드세요.
      - alert: MetalLBAddressPoolUsage95Percent
        expr: max by (pool) (metallb_allocator_addresses_in_use_total) / max by (pool) (metallb_allocator_addresses_total) * 100 > 95
        labels:
          severity: critical
        annotations:
          summary: "풀 {{ $labels.pool }}: 주소의 95% 넘게 사용 중입니다"
          description: 주소의 {{ printf "%.0f" $value }} %를 사용 중입니다. 범위를 추가하거나 풀을 새로 만드세요.
      - alert: MetalLBBGPSessionDown
        expr: metallb_bgp_session_up == 0 unless on (peer, vrf) metallb_controller_standby_router
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} ↔ {{ $labels.peer }}: BGP 세션이 끊겼습니다"
          description: 마지막 오류는 콘솔의 BGP 페이지와 kubectl get bgpsessionstates -A에 나옵니다.
  - name: metallb.allocation
    rules:
      - alert: MetalLBServicePending
        expr: max(metallb_controller_service_pending_oldest_seconds) > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 5분 넘게 주소를 기다리는 서비스가 있습니다
          description: 이유는 kubectl describe service, metallb explain, 콘솔에서 볼 수 있습니다.
      - alert: MetalLBIPAllocationFailure
        expr: sum by (pool, reason) (increase(metallb_allocator_addresses_errors_total[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "주소를 할당하지 못했습니다: {{ $labels.reason }}"
          description: "풀: {{ $labels.pool }} (여러 풀이면 비어 있음). 서비스의 이벤트를 확인하세요."
      - alert: MetalLBPoolsVanished
        expr: max(metallb_allocator_holding_bool) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 주소 풀이 모두 없어졌습니다. 서비스의 주소는 유지됩니다
          description: 새 주소는 할당되지 않습니다. IPAddressPool을 다시 적용하세요. 기존 서비스에는 영향이 없습니다.
  - name: metallb.announcement
    rules:
      - alert: MetalLBServiceNotAnnounced
        expr: label_join(max by (namespace, service) (metallb_allocator_ip_addresses_in_use_total) > 0, "service", "/", "namespace", "service") unless on (service) metallb_speaker_announced unless on (service) metallb_controller_service_phase
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.service }}: 주소를 광고하는 노드가 없습니다"
          description: 준비된 엔드포인트, 광고 설정, 광고할 수 있는 노드 중 하나가 없습니다. metallb explain으로 확인하세요.
      - alert: MetalLBServiceDown
        expr: max by (service) (metallb_controller_service_health{health="down"}) and on (service) metallb_speaker_announced unless on (service) metallb_controller_service_phase
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.service }}: 광고 중이지만 클라이언트가 접근할 수 없습니다"
          description: metallb explain --probe가 단계별로 점검하고 원인을 알려 줍니다.
      - alert: MetalLBLinkFull
        expr: max by (node, interface, ip, service) (metallb_controller_full_link_address_bits_per_second) or on (node, interface) max by (node, interface) (metallb_controller_full_link_bits_per_second)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} 노드의 {{ $labels.interface }} 링크가 포화 상태입니다. {{ if $labels.ip }}{{ $labels.ip }}({{ $labels.service }}) 주소{{ else }}카드{{ end }}의 전송률은 {{ humanize $value }}bit/s입니다"
          description: 이 링크를 쓰는 서비스의 요청 일부가 실패합니다. 트래픽을 제한하거나 여러 노드로 분산하거나 더 빠른 링크를 사용하세요. 자세한 내용은 metallb status에 나옵니다.
      - alert: MetalLBTwoAnnouncers
        expr: count by (ip) (max by (ip, node) (metallb_speaker_announced{protocol="layer2"})) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.ip }}: 노드 {{ $value }}개가 레이어 2로 광고합니다"
          description: 스피커가 서로를 보지 못하고 있습니다. 두 노드 사이의 네트워크를 확인하세요.
      - alert: MetalLBAddressConflict
        expr: max by (ip, node) (metallb_speaker_address_conflicts) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.ip }}: 다른 호스트가 이 주소를 쓰고 있습니다"
          description: "감지한 노드: {{ $labels.node }}. 상대의 MAC 주소는 콘솔과 서비스의 이벤트에 나옵니다."
      - alert: MetalLBNodeNotDelivering
        expr: max by (node, service, ip, port) (metallb_speaker_delivery_failing) > 0
        labels:
          severity: critical
        annotations:
          summary: "노드 {{ $labels.node }}: 트래픽을 전달하지 못합니다"
          description: "{{ $labels.ip }}의 {{ $labels.port }} 포트(서비스 {{ $labels.service }})로 보낸 SYN에 이 노드를 거칠 때만 응답이 없습니다. 포워딩, 방화벽, 파드로 가는 경로, kube-proxy를 확인하세요."
      - alert: MetalLBAnnouncersUnsteady
        expr: sum(increase(metallb_speaker_announcer_changes_total[30m])) > 6 * count(count by (ip) (metallb_speaker_announced{protocol="layer2"}))
        labels:
          severity: warning
        annotations:
          summary: 30분 동안 주소가 세 번 넘게 노드를 옮겼습니다
          description: 노드 장애가 반복되거나 스피커 사이의 패킷이 유실되고 있습니다. 메트릭의 cause 레이블을 확인하세요.
      - alert: MetalLBHighARPTraffic
        expr: sum by (ip, node) (rate(metallb_layer2_requests_received_total[1m])) > 100
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "노드 {{ $labels.node }}: {{ $labels.ip }}에 대한 ARP 요청이 초당 100건을 넘습니다"
          description: 스캔, 네트워크 루프, 응답을 받지 못하는 호스트 등이 원인일 수 있습니다.
      - alert: MetalLBARPResponseFailure
        expr: sum by (ip, node) (rate(metallb_layer2_responses_sent_total[1m])) < 0.5 * sum by (ip, node) (rate(metallb_layer2_requests_received_total[1m]))
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "노드 {{ $labels.node }}: {{ $labels.ip }}에 대한 ARP 요청의 절반도 응답하지 못합니다"
          description: 인터페이스가 내려갔거나 전송이 실패하고 있을 수 있습니다. 스피커 로그를 확인하세요.
  - name: metallb.sessions
    rules:
      - alert: MetalLBBGPFlapping
        expr: changes(metallb_bgp_session_up[15m]) > 4
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} ↔ {{ $labels.peer }}: BGP 세션이 끊겼다 연결되기를 반복합니다"
          description: 15분 동안 {{ $value }}번 바뀌었습니다. 마지막 오류는 콘솔의 BGP 페이지에 나옵니다.
      - alert: MetalLBBGPNothingAnnounced
        expr: metallb_bgp_announced_prefixes_total == 0 and metallb_bgp_session_up == 1 and on () count(metallb_speaker_announced{protocol="bgp"}) > 0
        for: 15m
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} → {{ $labels.peer }}: 광고하는 프리픽스가 없습니다"
          description: 다른 피어에는 광고하고 있습니다. 광고 설정에 피어가 지정되어 있거나 엔드포인트가 다른 노드에만 있다면 정상입니다.
      - alert: MetalLBBFDSessionDown
        expr: metallb_bfd_session_up == 0 unless on (peer, vrf) metallb_controller_standby_router
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} ↔ {{ $labels.peer }}: BFD 세션이 끊겼습니다"
          description: BFD가 복구될 때까지 BGP 세션도 연결되지 않습니다.
      - alert: MetalLBBFDFlapping
        expr: increase(metallb_bfd_session_down_events[15m]) > 3
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} ↔ {{ $labels.peer }}: BFD 세션이 끊겼다 연결되기를 반복합니다"
          description: 네트워크나 라우터 CPU에 비해 간격이 너무 짧을 수 있습니다.
  - name: metallb.health
    rules:
      - alert: MetalLBControllerAbsent
        expr: absent(metallb_controller_services_pending)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Prometheus가 컨트롤러를 찾지 못합니다
          description: 컨트롤러가 실행 중이 아니면 새 서비스가 주소를 받지 못합니다. 풀에 관한 알림도 울리지 않습니다.
      - alert: MetalLBSpeakerMissing
        expr: max(metallb_controller_speakers{answers="false"}) - (max(metallb_controller_speakers_switched_off) or vector(0)) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 스피커 {{ $value }}개가 컨트롤러에 응답하지 않습니다
          description: 콘솔의 스피커 페이지에서 확인하세요.
      - alert: MetalLBMembersDisagree
        expr: max(metallb_speaker_members{state="alive"}) - min(metallb_speaker_members{state="alive"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 스피커마다 정상이라고 보는 멤버가 다릅니다
          description: 일부 노드 사이에 7946 포트(TCP, UDP)나 7947 포트(UDP)가 막혀 있을 수 있습니다.
      - alert: MetalLBCachedState
        expr: metallb_k8s_client_cached_state_bool == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: 5분 동안 API 서버에 연결하지 못했습니다"
          description: 광고는 계속되지만 서비스와 엔드포인트의 변경이 반영되지 않습니다.
      - alert: MetalLBForbidden
        expr: metallb_k8s_client_forbidden == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.verb }} {{ $labels.resource }} 권한이 없습니다"
          description: 이 버전의 ClusterRole과 Role을 적용하세요.
      - alert: MetalLBCertificateEnds
        expr: min by (instance, use) (metallb_tls_certificate_not_after_seconds) - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.use }} 인증서가 {{ $value | humanizeDuration }} 뒤에 만료됩니다"
          description: --*-cert-dir 폴더의 인증서를 갱신하세요. MetalLB가 만든 인증서는 자동으로 갱신됩니다.
      - alert: MetalLBSafeMode
        expr: max(metallb_controller_safe_mode) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 안전 모드가 켜져 있습니다
          description: 점검과 자동 조치가 꺼져 있으며 장애 조치에 약 5초가 걸립니다. 안전 모드를 끝내려면 metallb-safe-mode 컨피그맵을 삭제하세요.
      - alert: MetalLBFeatureStopped
        expr: metallb_feature_stopped == 1 or increase(metallb_feature_failures_total[30m]) > 1.5
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }}: {{ $labels.feature }} 부가 기능이 버그로 중지되었습니다"
          description: 주소 할당과 광고는 계속되며 기능은 잠시 뒤 다시 시작됩니다. 노드는 metallb status에 나옵니다. 파드 로그의 스택 트레이스와 함께 버그를 제보해 주세요.
      - alert: MetalLBVersionSkew
        expr: count(count by (version) (metallb_build_info)) > 1
        for: 30m
        labels:
          severity: info
        annotations:
          summary: 버전 {{ $value }}개가 실행 중입니다
          description: 업그레이드 중에는 정상입니다. 멈췄는지는 kubectl rollout status로 확인하세요.
      - alert: MetalLBEventLoopLag
        expr: metallb_event_loop_lag_seconds > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: 메인 스레드가 지연되고 있습니다"
          description: "지연 시간: {{ $value | humanizeDuration }}. 노드의 CPU가 부족할 수 있습니다. 그렇지 않다면 버그로 신고해 주세요."
