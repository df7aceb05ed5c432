import type { ProblemRow } from "../row.ts";
import { correctValue, createObject, editable, fault, noCandidate, objectFinding } from "./common.ts";

const unapplied = { ...fault, kind: "values-not-applied", severity: "warning", effect: "none" } as const;

export const configurationRows = {
  "config.rejected": {
    ...fault,
    kind: "config-rejected",
    severity: "warning",
    effect: "none",
    explains: ["pool.unknown", "pool.held", "pool.none", "state.no-peer", "lint.no-peer"],
    action: "remedy.edit",
    text: {
      en: "the object is not valid. Its last accepted version stays in effect",
      ko: "오브젝트가 올바르지 않습니다. 마지막으로 승인된 버전이 적용됩니다",
    },
    remedy: { en: "Correct the field that the message names", ko: "메시지에 나온 필드를 고치세요" },
  },
  "chart.not-applied": {
    ...unapplied,
    text: {
      en: "the controller has not applied the Helm value configuration. The previous objects stay in effect",
      ko: "컨트롤러가 Helm 값 configuration을 적용하지 않았습니다. 이전 오브젝트가 그대로 적용됩니다",
    },
    remedy: {
      en: "Correct what the message names, and then upgrade or sync the release again",
      ko: "메시지에 나온 문제를 고친 뒤 릴리스를 다시 업그레이드하거나 동기화하세요",
    },
  },
  "notifications.failing": {
    ...fault,
    kind: "notifications-failing",
    severity: "warning",
    effect: "none",
    text: {
      en: "the messages about incidents do not reach their webhook",
      ko: "장애 알림 메시지가 웹훅에 전달되지 않습니다",
    },
    remedy: {
      en: "Check the URL in the Secret, and that the controller can reach it. Then send a test message from the console's Diagnostics page",
      ko: "시크릿의 URL이 맞는지, 컨트롤러가 그 URL에 접근할 수 있는지 확인하세요. 그런 다음 콘솔의 진단 페이지에서 테스트 메시지를 보내세요",
    },
  },
  "chart.edit-kept": {
    ...unapplied,
    text: {
      en: "somebody has edited this object of the Helm values, and the controller cannot revert that edit",
      ko: "Helm 값에 있는 이 오브젝트를 누군가 수정했는데, 컨트롤러가 그 수정을 되돌릴 수 없습니다",
    },
    remedy: {
      en: "Make the same change in the Helm values, or undo the edit yourself",
      ko: "Helm 값에도 같은 변경을 적용하거나 수정을 직접 되돌리세요",
    },
  },
  "lint.no-node": {
    ...editable,
    explains: [...noCandidate, "state.no-peer"],
    text: {
      en: "its selectors match no node (the cluster has {count}), so it has no effect",
      ko: "셀렉터에 맞는 노드가 없어 효과가 없습니다(클러스터의 노드: {count}개)",
    },
    remedy: {
      en: "Compare spec.nodeSelectors with the nodes' labels",
      ko: "spec.nodeSelectors를 노드의 레이블과 비교하세요",
    },
  },
  "lint.peer-missing": {
    ...editable,
    awaitsObject: true,
    explains: ["state.no-peer"],
    text: {
      en: 'there is no valid BGPPeer "{peer}", so this entry sends no routes',
      ko: '적용된 "{peer}" BGPPeer가 없습니다. 생길 때까지 이 항목으로는 경로를 보내지 않습니다',
    },
    remedy: createObject,
  },
  "lint.pool-missing": {
    ...editable,
    awaitsObject: true,
    text: {
      en: 'there is no valid IPAddressPool "{pool}", so this entry selects nothing',
      ko: '적용된 "{pool}" IPAddressPool이 없습니다. 생길 때까지 이 항목은 아무것도 선택하지 않습니다',
    },
    remedy: createObject,
  },
  "lint.no-pool": {
    ...editable,
    awaitsObject: true,
    text: {
      en: "its selectors match no IPAddressPool, so it announces nothing",
      ko: "셀렉터에 맞는 IPAddressPool이 없어 아무것도 광고하지 않습니다",
    },
    remedy: {
      en: "Compare spec.ipAddressPoolSelectors with the pools' labels",
      ko: "spec.ipAddressPoolSelectors를 풀의 레이블과 비교하세요",
    },
  },
  "lint.interface-name": {
    ...editable,
    text: {
      en: '"{text}" cannot be the name of an interface, so this entry selects none',
      ko: '"{text}" 값은 인터페이스 이름으로 쓸 수 없어 이 항목은 아무것도 선택하지 않습니다',
    },
    remedy: {
      en: "Write one complete interface name in each entry. For patterns, use the annotation metallb.io/interfaces",
      ko: "항목마다 전체 이름을 하나씩 쓰고, 패턴은 metallb.io/interfaces 어노테이션에 쓰세요",
    },
  },
  "lint.aggregate-local": {
    ...editable,
    text: {
      en: "it announces aggregates of /{length}, but its pools have Services with externalTrafficPolicy Local. There are {count}, such as {service}. A node with an endpoint of one Service attracts the traffic of all of them, and drops the traffic for which it has no endpoint",
      ko: "/{length} 단위로 집계해 광고하지만, 풀에 externalTrafficPolicy가 Local인 서비스가 {count}개 있습니다(예: {service}). 그중 하나의 엔드포인트만 있는 노드도 전체 트래픽을 받아 나머지를 버립니다",
    },
    remedy: {
      en: "Announce /{full} routes for these Services, or use externalTrafficPolicy Cluster",
      ko: "/{full} 단위로 광고하거나 externalTrafficPolicy를 Cluster로 바꾸세요",
    },
  },
  "lint.failback-differs": {
    ...editable,
    text: {
      en: "L2Advertisement {other} also announces Services of pool {pool}, and has a longer failback delay. The longest delay applies to those Services",
      ko: "{other} L2Advertisement도 {pool} 풀의 서비스를 광고하며 metallb.io/failback 값이 더 깁니다. 이런 서비스에는 가장 긴 값이 적용됩니다",
    },
    remedy: {
      en: "Set metallb.io/failback to the same value on both L2Advertisements",
      ko: "두 L2Advertisement의 metallb.io/failback을 같은 값으로 설정하세요",
    },
  },
  "lint.spread-partial": {
    ...editable,
    text: {
      en: "L2Advertisement {other} also announces Services of pool {pool}, but lacks metallb.io/spread. Those Services are not spread evenly over the nodes",
      ko: "{other} L2Advertisement도 {pool} 풀의 서비스를 광고하지만 metallb.io/spread가 없습니다. 이런 서비스는 분산되지 않습니다",
    },
    remedy: {
      en: "Set metallb.io/spread on both L2Advertisements, or on neither",
      ko: "metallb.io/spread를 두 L2Advertisement에 모두 설정하거나 모두 지우세요",
    },
  },
  "lint.no-effect": {
    ...editable,
    text: {
      en: "{setting} has no effect. The reason is that {details}",
      ko: "{setting} 설정은 효과가 없습니다. 원인: {details}",
    },
    remedy: {
      en: "Remove the setting, or change what keeps it from working",
      ko: "이 설정을 지우거나 설정이 적용되지 않는 원인을 없애세요",
    },
  },
  "lint.shutdown-cut-short": {
    ...editable,
    text: {
      en: "metallb.io/graceful-shutdown-time is {wanted}, but a stopping speaker is killed after {limit}",
      ko: "metallb.io/graceful-shutdown-time 값은 {wanted}이지만 종료 중인 스피커는 {limit} 뒤에 강제 종료됩니다",
    },
    remedy: {
      en: "Shorten the time, or raise terminationGracePeriodSeconds in the speakers' DaemonSet (Helm: speaker.terminationGracePeriodSeconds)",
      ko: "이 시간을 줄이거나 스피커 데몬셋의 terminationGracePeriodSeconds를 늘리세요(Helm: speaker.terminationGracePeriodSeconds)",
    },
  },
  "lint.cidr-start": {
    ...editable,
    text: {
      en: "{text} starts at {first}, not at {address}. It covers {first} to {last}",
      ko: "{text} 범위는 {address} 주소가 아니라 {first} 주소에서 시작합니다. 실제 범위는 {first}부터 {last}까지입니다",
    },
    remedy: {
      en: "Write a range such as {address}-{last}, or write {prefix} if you mean all of these addresses",
      ko: "{address}-{last} 같은 범위로 쓰세요. 이 주소 전체를 뜻한다면 {prefix} 형태로 쓰세요",
    },
  },
  "annotation.misspelt": {
    ...objectFinding,
    action: "remedy.rename",
    text: {
      en: "there is no annotation {name}, so it has no effect",
      ko: "{name} 어노테이션은 없으므로 효과가 없습니다",
    },
    remedy: { en: "Did you mean {nearest}?", ko: "{nearest} 어노테이션을 쓰려고 했나요?" },
  },
  "annotation.other-kind": {
    ...editable,
    text: {
      en: "{name} has no effect on the kind {kind}",
      ko: "{name} 어노테이션은 {kind} 오브젝트에서는 효과가 없습니다",
    },
    remedy: { en: "Move the annotation to an object of kind {other}", ko: "{other} 오브젝트에 설정하세요" },
  },
  "annotation.as-label": {
    ...objectFinding,
    text: {
      en: "{name} is written as a label, where it has no effect",
      ko: "{name} 키는 레이블로 쓰면 효과가 없습니다",
    },
    remedy: { en: "Move it to metadata.annotations", ko: "metadata.annotations로 옮기세요" },
  },
  "annotation.unknown": {
    ...editable,
    text: {
      en: "there is no annotation {name}, so it has no effect; the kind {kind} can have: {known}",
      ko: "{name} 어노테이션은 없으므로 효과가 없습니다. {kind} 오브젝트에 쓸 수 있는 어노테이션: {known}",
    },
    remedy: {
      en: "Use one of the listed annotations, or remove the unknown one",
      ko: "이 중 하나를 쓰거나 어노테이션을 지우세요",
    },
  },
  "annotation.foreign": {
    ...editable,
    text: {
      en: "{name} is read by another load balancer, not by this one",
      ko: "{name} 어노테이션은 다른 로드 밸런서용입니다",
    },
    remedy: { en: "Use {own} instead", ko: "{own} 어노테이션을 쓰세요" },
  },
  "annotation.finding-code": {
    ...editable,
    text: {
      en: 'metallb.io/ignore-findings lists "{text}", which is not the code of a warning, so it silences nothing',
      ko: 'metallb.io/ignore-findings의 "{text}" 값은 경고 코드가 아니므로 효과가 없습니다',
    },
    remedy: {
      en: "Write codes as metallb status shows them, such as {example}",
      ko: "metallb status에 표시되는 코드를 쓰세요(예: {example})",
    },
  },
  "annotation.flag": {
    ...editable,
    text: {
      en: '{name} is "{value}", which is neither true nor false, so it has no effect',
      ko: '{name} 값 "{value}"은(는) true도 false도 아니므로 효과가 없습니다',
    },
    remedy: correctValue,
  },
  "annotation.serve-from": {
    ...editable,
    text: {
      en: "{text} is neither all-nodes nor announcer, so metallb.io/serve-from has no effect",
      ko: "{text}은(는) all-nodes도 announcer도 아니므로 metallb.io/serve-from은 효과가 없습니다",
    },
    remedy: correctValue,
  },
  "annotation.egress-to": {
    ...editable,
    text: {
      en: "{text} in metallb.io/egress-to is not an address, range or CIDR, so that entry has no effect",
      ko: "metallb.io/egress-to의 {text} 항목은 주소도 범위도 CIDR도 아니므로 효과가 없습니다",
    },
    remedy: correctValue,
  },
  "annotation.endpoints-from": {
    ...editable,
    text: {
      en: "{text} is not default/kubernetes, the only allowed value of metallb.io/endpoints-from, so it has no effect",
      ko: "{text}은(는) metallb.io/endpoints-from의 유일한 값인 default/kubernetes가 아니므로 효과가 없습니다",
    },
    remedy: correctValue,
  },
  "dhcp.host-name-malformed": {
    ...editable,
    text: {
      en: 'metallb.io/dhcp-host-name is "{value}", so it has no effect. A host name has 1 to 63 letters, digits and hyphens, with no hyphen at either end',
      ko: 'metallb.io/dhcp-host-name 값이 "{value}"이므로 효과가 없습니다. 호스트 이름에는 영문자, 숫자, 하이픈으로 1~63자를 쓸 수 있으며 하이픈은 양 끝에 올 수 없습니다',
    },
    remedy: correctValue,
  },
  "annotation.foreign-unmet": {
    ...editable,
    text: {
      en: "{name} asks for {wanted}, but the Service has {held}. The requested address is in no pool or is taken, or the Service already had an address",
      ko: "{name} 어노테이션은 {wanted} 주소를 요청하지만 서비스의 주소는 {held}입니다. 그 주소가 어느 풀에도 없거나 이미 쓰이고 있거나, 서비스에 이미 주소가 있었습니다",
    },
    remedy: {
      en: "To change the Service's address, set metallb.io/loadBalancerIPs",
      ko: "서비스의 주소를 바꾸려면 metallb.io/loadBalancerIPs를 쓰세요",
    },
  },
  "api-address.not-allowed": {
    ...objectFinding,
    text: {
      en: "metallb.io/endpoints-from has no effect on this Service",
      ko: "이 서비스에서는 metallb.io/endpoints-from이 효과가 없습니다",
    },
    remedy: {
      en: "Use a Service without a selector in namespace {namespace}",
      ko: "{namespace} 네임스페이스에 있고 셀렉터가 없는 서비스를 쓰세요",
    },
  },
  "api-address.missing-san": {
    ...objectFinding,
    text: {
      en: "the certificate of the API server on {servers} lacks the SAN {address}. Clients therefore reject the certificate at that address",
      ko: "{servers}에 있는 API 서버의 인증서에 SAN {address}이(가) 없어 클라이언트가 이 주소에서는 인증서를 거부합니다",
    },
    remedy: {
      en: "Add the address to certSANs (kubeadm, Talos) or --tls-san (K3s), and renew the certificate",
      ko: "certSANs(kubeadm, Talos)나 --tls-san(K3s)에 주소를 추가하고 인증서를 갱신하세요",
    },
  },
  "api-address.nodes-depend": {
    ...objectFinding,
    text: {
      en: "{where} names {address}, so kubelets and kube-proxy probably use it. The address itself depends on them, so the cluster would not start after a power failure",
      ko: "{where}에 {address} 주소가 있으므로 kubelet과 kube-proxy가 이 주소를 쓸 가능성이 큽니다. 이 주소는 이들이 있어야 동작하므로 정전 뒤에는 아무것도 시작되지 않습니다",
    },
    remedy: {
      en: "Configure the kubelets and kube-proxy with the API servers' own addresses",
      ko: "kubelet과 kube-proxy에는 API 서버 자체의 주소를 설정하세요",
    },
  },
  "annotation.address-count": {
    ...editable,
    text: {
      en: 'metallb.io/addresses is "{value}", so it has no effect',
      ko: 'metallb.io/addresses의 "{value}" 값은 효과가 없습니다',
    },
    remedy: {
      en: "Write a number from 1 to {most}. To request specific addresses, use metallb.io/loadBalancerIPs",
      ko: "1~{most} 범위의 숫자를 쓰세요. 주소 자체는 metallb.io/loadBalancerIPs에 씁니다",
    },
  },
  "annotation.address-count-shared": {
    ...editable,
    text: {
      en: "metallb.io/addresses has no effect together with metallb.io/allow-shared-ip",
      ko: "metallb.io/addresses는 metallb.io/allow-shared-ip와 함께 쓰면 효과가 없습니다",
    },
    remedy: { en: "Remove one of the two annotations", ko: "두 어노테이션 중 하나를 지우세요" },
  },
} as const satisfies Record<string, ProblemRow>;
