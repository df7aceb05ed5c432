# Generated from tools/monitoring/alerts.ts: change that file and run "bun run rendered".
groups:
  - name: metallb.rules
    rules:
      - alert: MetalLBStaleConfig
        expr: metallb_k8s_client_config_stale_bool == 1
        for: 1m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.instance }}: 설정 오브젝트가 거부되었습니다"
          description: "나머지 오브젝트는 적용되어 있습니다. 명령이 거부된 오브젝트와 이유를 보여 줍니다. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#config.rejected
      - alert: MetalLBConfigNotLoaded
        expr: metallb_k8s_client_config_loaded_bool == 0
        for: 1m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.instance }}: 설정을 읽지 못했습니다"
          description: "API 서버가 응답하지 않거나 접근을 거부합니다. 오류는 파드 로그에 있습니다. 먼저 실행할 명령: kubectl logs -n metallb-system -l app=metallb --prefix --tail=100"
          runbook_url: docs/ko/problems.md#api.away
      - alert: MetalLBAddressPoolExhausted
        expr: max by (pool) (metallb_allocator_addresses_in_use_total) >= max by (pool) (metallb_allocator_addresses_total)
        for: 1m
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: "풀 {{ $labels.pool }}: 남은 주소가 없습니다"
          description: "이 풀을 요청하는 다음 서비스는 주소를 받지 못합니다. 범위를 추가하거나 풀을 새로 만드세요. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#pool.full
      - alert: MetalLBAddressPoolUsage75Percent
        expr: max by (pool) (metallb_allocator_addresses_in_use_total) / max by (pool) (metallb_allocator_addresses_total) * 100 > 75
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "풀 {{ $labels.pool }}: 주소의 75% 넘게 사용 중입니다"
          description: '주소의 {{ printf "%.0f" $value }} %를 사용 중입니다. 범위를 추가하거나 풀을 새로 만드세요. 먼저 실행할 명령: metallb status --namespace metallb-system'
          runbook_url: docs/ko/problems.md#pool.nearly-full
      - alert: MetalLBAddressPoolUsage85Percent
        expr: max by (pool) (metallb_allocator_addresses_in_use_total) / max by (pool) (metallb_allocator_addresses_total) * 100 > 85
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "풀 {{ $labels.pool }}: 주소의 85% 넘게 사용 중입니다"
          description: '주소의 {{ printf "%.0f" $value }} %를 사용 중입니다. 범위를 추가하거나 풀을 새로 만드세요. 먼저 실행할 명령: metallb status --namespace metallb-system'
          runbook_url: docs/ko/problems.md#pool.nearly-full
      - alert: MetalLBAddressPoolUsage95Percent
        expr: max by (pool) (metallb_allocator_addresses_in_use_total) / max by (pool) (metallb_allocator_addresses_total) * 100 > 95
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: "풀 {{ $labels.pool }}: 주소의 95% 넘게 사용 중입니다"
          description: '주소의 {{ printf "%.0f" $value }} %를 사용 중입니다. 범위를 추가하거나 풀을 새로 만드세요. 먼저 실행할 명령: metallb status --namespace metallb-system'
          runbook_url: docs/ko/problems.md#pool.nearly-full
      - alert: MetalLBBGPSessionDown
        expr: metallb_bgp_session_up == 0 unless on (peer, vrf) metallb_controller_standby_router
        for: 1m
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.instance }} ↔ {{ $labels.peer }}: BGP 세션이 끊겼습니다"
          description: "명령이 세션의 마지막 오류를 보여 줍니다. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#bgp.session-down
  - name: metallb.allocation
    rules:
      - alert: MetalLBValuesNotApplied
        expr: max by (reason) (metallb_controller_helm_values_unapplied) == 1
        for: 1m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: 풀, 광고 설정 또는 피어가 Helm 값과 다릅니다({{ $labels.reason }})
          description: "이전 오브젝트가 그대로 적용됩니다. 명령이 해당 오브젝트와 이유를 보여 줍니다. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#chart.not-applied
      - alert: MetalLBServicePending
        expr: max(metallb_controller_service_pending_oldest_seconds) > 300
        for: 1m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: 5분 넘게 주소를 기다리는 서비스가 있습니다
          description: "명령이 해당 서비스와 이유를 보여 줍니다. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#service.pending
      - alert: MetalLBIPAllocationFailure
        expr: sum by (pool, reason) (increase(metallb_allocator_addresses_errors_total[5m])) > 0
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "주소를 할당하지 못했습니다: {{ $labels.reason }}"
          description: "풀: {{ $labels.pool }}(여러 풀이면 비어 있음). 해당 서비스는 이벤트에 나옵니다. 먼저 실행할 명령: kubectl get events -A --field-selector reason=AllocationFailed"
          runbook_url: docs/ko/problems.md#service.pending
      - alert: MetalLBPoolsVanished
        expr: max(metallb_allocator_holding_bool) == 1
        for: 1m
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: 주소 풀이 모두 없어졌습니다. 서비스의 주소는 유지됩니다
          description: "새 주소는 할당되지 않습니다. IPAddressPool을 다시 적용하세요. 기존 서비스에는 영향이 없습니다. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#pool.all-vanished
  - name: metallb.announcement
    rules:
      - alert: MetalLBServiceNotAnnounced
        expr: label_join(max by (namespace, service) (metallb_allocator_ip_addresses_in_use_total) > 0, "service", "/", "namespace", "service") unless on (service) metallb_speaker_announced unless on (service) metallb_controller_service_phase
        for: 1m
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.service }}: 주소를 광고하는 노드가 없습니다"
          description: "준비된 엔드포인트, 광고 설정, 광고할 수 있는 노드 중 하나가 없습니다. 명령이 어느 것인지 보여 줍니다. 먼저 실행할 명령: metallb explain --namespace metallb-system {{ $labels.service }}"
          runbook_url: docs/ko/troubleshooting.md
      - alert: MetalLBServiceDown
        expr: max by (service) (metallb_controller_service_health{health="down"}) and on (service) metallb_speaker_announced unless on (service) metallb_controller_service_phase
        for: 1m
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.service }}: 광고 중이지만 클라이언트가 접근할 수 없습니다"
          description: "명령이 서비스를 단계별로 점검하고 원인을 알려 줍니다. 먼저 실행할 명령: metallb explain --namespace metallb-system --probe {{ $labels.service }}"
          runbook_url: docs/ko/troubleshooting.md
      - alert: MetalLBLinkFull
        expr: max by (node, interface, ip, service) (metallb_controller_full_link_address_bits_per_second) or on (node, interface) max by (node, interface) (metallb_controller_full_link_bits_per_second)
        for: 1m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.node }} 노드의 {{ $labels.interface }} 인터페이스가 패킷을 잃습니다. {{ if $labels.ip }}{{ $labels.ip }}({{ $labels.service }}) 주소{{ else }}NIC{{ end }}의 전송률은 {{ humanize $value }}bit/s입니다"
          description: "이 링크를 쓰는 서비스의 요청 일부가 실패합니다. 링크가 포화되었거나 케이블이 불량입니다. 명령이 측정한 값과 확인할 곳을 알려 줍니다. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/overload.md
      - alert: MetalLBTwoAnnouncers
        expr: count by (ip) (max by (ip, node) (metallb_speaker_announced{protocol="layer2"})) > 1
        for: 1m
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.ip }}: 노드 {{ $value }}개가 L2로 광고합니다"
          description: "스피커가 서로를 보지 못하고 있습니다. 두 노드 사이의 네트워크를 확인하세요. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#conflict.two-nodes
      - alert: MetalLBAddressConflict
        expr: max by (ip, node) (metallb_speaker_address_conflicts) > 0
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.ip }}: 다른 호스트가 이 주소를 쓰고 있습니다"
          description: "감지한 노드: {{ $labels.node }}. 명령이 상대의 MAC 주소를 보여 줍니다. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#conflict.owned
      - alert: MetalLBNodeNotDelivering
        expr: max by (node, service, ip, port) (metallb_speaker_delivery_failing) > 0
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: "노드 {{ $labels.node }}: 트래픽을 전달하지 못합니다"
          description: "{{ $labels.ip }}의 {{ $labels.port }} 포트(서비스 {{ $labels.service }})로 보낸 SYN에 이 노드를 거칠 때만 응답이 없습니다. 포워딩, 방화벽, 파드로 가는 경로, kube-proxy를 확인하세요. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#delivery.failed
      - alert: MetalLBAnnouncersUnsteady
        expr: sum(increase(metallb_speaker_announcer_changes_total[30m])) > 6 * count(count by (ip) (metallb_speaker_announced{protocol="layer2"}))
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: 30분 동안 주소가 세 번 넘게 노드를 옮겼습니다
          description: "노드 장애가 반복되거나 스피커 사이의 패킷이 유실되고 있습니다. 어느 주소가 어느 노드로 이동했는지는 이벤트에 나옵니다. 먼저 실행할 명령: kubectl get events -A --field-selector reason=nodeAssigned"
          runbook_url: docs/ko/membership.md
      - alert: MetalLBHighARPTraffic
        expr: sum by (ip, node) (rate(metallb_layer2_requests_received_total[1m])) > 100
        for: 3m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "노드 {{ $labels.node }}: {{ $labels.ip }}에 대한 ARP 요청이 초당 100건을 넘습니다"
          description: "스캔, 네트워크 루프, 응답을 받지 못하는 호스트 등이 원인일 수 있습니다. 그 노드에서 명령을 실행하면 송신자가 보입니다. 먼저 실행할 명령: tcpdump -n -c 20 -i any arp host {{ $labels.ip }}"
          runbook_url: docs/ko/layer2.md
      - alert: MetalLBARPResponseFailure
        expr: sum by (ip, node) (rate(metallb_layer2_responses_sent_total[1m])) < 0.5 * sum by (ip, node) (rate(metallb_layer2_requests_received_total[1m]))
        for: 2m
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: "노드 {{ $labels.node }}: {{ $labels.ip }}에 대한 ARP 요청의 절반도 응답하지 못합니다"
          description: "인터페이스가 내려갔거나 전송이 실패하고 있을 수 있습니다. 그 노드에서 명령을 실행하면 요청과 응답이 보입니다. 먼저 실행할 명령: tcpdump -n -c 20 -i any arp host {{ $labels.ip }}"
          runbook_url: docs/ko/layer2.md
  - name: metallb.sessions
    rules:
      - alert: MetalLBBGPFlapping
        expr: changes(metallb_bgp_session_up[15m]) > 4
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.instance }} ↔ {{ $labels.peer }}: BGP 세션이 끊겼다 연결되기를 반복합니다"
          description: "15분 동안 {{ $value }}번 바뀌었습니다. 세션이 끊긴 이유는 스피커 로그에 매번 기록됩니다. 먼저 실행할 명령: kubectl logs -n metallb-system -l app=metallb --prefix --tail=100"
          runbook_url: docs/ko/problems.md#bgp.session-lost
      - alert: MetalLBBGPNothingAnnounced
        expr: metallb_bgp_announced_prefixes_total == 0 and metallb_bgp_session_up == 1 and on () count(metallb_speaker_announced{protocol="bgp"}) > 0
        for: 15m
        labels:
          severity: info
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.instance }} → {{ $labels.peer }}: 광고하는 프리픽스가 없습니다"
          description: "명령에 나오듯이 다른 피어에는 광고하고 있습니다. 광고 설정에 피어가 지정되어 있거나 엔드포인트가 다른 노드에만 있다면 정상입니다. 먼저 실행할 명령: kubectl get servicebgpstatuses -A -o custom-columns=NODE:.status.node,SERVICE:.status.serviceName,PEERS:.status.peers"
          runbook_url: docs/ko/bgp.md
      - alert: MetalLBBFDSessionDown
        expr: metallb_bfd_session_up == 0 unless on (peer, vrf) metallb_controller_standby_router
        for: 1m
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.instance }} ↔ {{ $labels.peer }}: BFD 세션이 끊겼습니다"
          description: "BFD 없이도 BGP 세션은 연결될 수 있지만, 그러면 라우터는 홀드 타임이 지나야 이 노드의 장애를 알아차립니다. 명령이 두 세션의 상태를 보여 줍니다. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/bfd.md
      - alert: MetalLBBFDFlapping
        expr: increase(metallb_bfd_session_down_events[15m]) > 3
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.instance }} ↔ {{ $labels.peer }}: BFD 세션이 끊겼다 연결되기를 반복합니다"
          description: "네트워크나 라우터 CPU에 비해 간격이 너무 짧을 수 있습니다. 상태 변화는 스피커 로그에 매번 기록됩니다. 먼저 실행할 명령: kubectl logs -n metallb-system -l app=metallb --prefix --tail=100"
          runbook_url: docs/ko/bfd.md
  - name: metallb.health
    rules:
      - alert: MetalLBControllerAbsent
        expr: absent(metallb_controller_services_pending)
        for: 5m
        labels:
          severity: critical
          namespace: metallb-system
        annotations:
          summary: Prometheus가 컨트롤러를 찾지 못합니다
          description: "컨트롤러가 실행 중이 아니면 새 서비스가 주소를 받지 못합니다. 실행 중이라면 Prometheus의 대상 설정을 확인하세요. 풀에 관한 알림도 울리지 않습니다. 먼저 실행할 명령: kubectl get pods -n metallb-system -l app=metallb -o wide"
          runbook_url: docs/ko/troubleshooting.md
      - alert: MetalLBSpeakerMissing
        expr: max(metallb_controller_speakers{answers="false"}) - max(metallb_controller_speakers_switched_off) > 0
        for: 5m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: 스피커 {{ $value }}개가 컨트롤러에 응답하지 않습니다
          description: "명령이 해당 노드를 보여 줍니다. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#speaker.silent
      - alert: MetalLBMembersDisagree
        expr: max(metallb_speaker_members{state="alive"}) - min(metallb_speaker_members{state="alive"}) > 0
        for: 5m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: 스피커마다 정상이라고 보는 멤버가 다릅니다
          description: "일부 노드 사이에 7946 포트(TCP, UDP)나 7947 포트(UDP)가 막혀 있을 수 있습니다. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#ring.cut-off
      - alert: MetalLBCachedState
        expr: metallb_k8s_client_cached_state_bool == 1
        for: 5m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.instance }}: 5분 동안 API 서버에 연결하지 못했습니다"
          description: "광고는 계속되지만 서비스와 엔드포인트의 변경이 반영되지 않습니다. 오류는 파드 로그에 있습니다. 먼저 실행할 명령: kubectl logs -n metallb-system -l app=metallb --prefix --tail=100"
          runbook_url: docs/ko/problems.md#api.away
      - alert: MetalLBForbidden
        expr: metallb_k8s_client_forbidden == 1
        for: 5m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.verb }} {{ $labels.resource }} 권한이 없습니다"
          description: "이 버전의 ClusterRole과 Role을 적용하세요. 어떤 기능이 동작하지 않는지는 파드 로그에 있습니다. 먼저 실행할 명령: kubectl logs -n metallb-system -l app=metallb --prefix --tail=100"
          runbook_url: docs/ko/problems.md#right.missing
      - alert: MetalLBCertificateEnds
        expr: min by (instance, use) (metallb_tls_certificate_not_after_seconds) - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.use }} 인증서가 {{ $value | humanizeDuration }} 뒤에 만료됩니다"
          description: "--*-cert-dir 폴더의 인증서를 갱신하세요. MetalLB가 만든 인증서는 자동으로 갱신됩니다. 명령이 이 주소를 쓰는 파드를 보여 줍니다. 먼저 실행할 명령: kubectl get pods -n metallb-system -l app=metallb -o wide"
          runbook_url: docs/ko/installation.md#webhooks
      - alert: MetalLBSafeMode
        expr: max(metallb_controller_safe_mode) == 1
        for: 1m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: 안전 모드가 켜져 있습니다
          description: "점검과 자동 조치가 꺼져 있으며 장애 조치에 약 5초가 걸립니다. 안전 모드를 끝내려면 metallb-safe-mode 컨피그맵을 삭제하세요. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/safe_mode.md
      - alert: MetalLBFeatureStopped
        expr: metallb_feature_stopped == 1 or increase(metallb_feature_failures_total[30m]) > 1.5
        for: 1m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "{{ or $labels.pod $labels.instance }}: {{ $labels.feature }} 부가 기능이 버그로 중지되었습니다"
          description: "주소 할당과 광고는 계속되며 기능은 잠시 뒤 다시 시작됩니다. 파드 로그의 스택 트레이스와 함께 버그를 제보해 주세요. 명령이 해당 노드를 보여 줍니다. 먼저 실행할 명령: metallb status --namespace metallb-system"
          runbook_url: docs/ko/problems.md#feature.stopped-in-speaker
      - alert: MetalLBVersionSkew
        expr: count(count by (version) (metallb_build_info)) > 1
        for: 30m
        labels:
          severity: info
          namespace: metallb-system
        annotations:
          summary: 버전 {{ $value }}개가 실행 중입니다
          description: "업그레이드 중에는 정상입니다. 명령이 아직 이전 이미지로 실행 중인 파드를 보여 줍니다. 먼저 실행할 명령: kubectl get pods -n metallb-system -l app=metallb -o 'custom-columns=POD:.metadata.name,IMAGE:.spec.containers[*].image'"
          runbook_url: docs/ko/upgrading.md
      - alert: MetalLBEventLoopLag
        expr: metallb_event_loop_lag_seconds > 1
        for: 5m
        labels:
          severity: warning
          namespace: metallb-system
        annotations:
          summary: "{{ $labels.instance }}: 메인 스레드가 지연되고 있습니다"
          description: "지연 시간: {{ $value | humanizeDuration }}. 노드의 CPU가 부족할 수 있습니다. 그렇지 않다면 버그로 신고해 주세요. 명령이 이 주소를 쓰는 파드의 노드를 보여 줍니다. 먼저 실행할 명령: kubectl get pods -n metallb-system -l app=metallb -o wide"
          runbook_url: docs/ko/promises.md
