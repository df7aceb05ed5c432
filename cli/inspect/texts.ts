import type { Words } from "#server/mod.ts";
import { words } from "#server/mod.ts";
import { type Environment, languageOf, type Translate as TranslateOf, translator } from "../translate.ts";

/** Texts of `metallb status` and `metallb explain`; reasons and summaries come from the console. */
const english = {
  of: "MetalLB in namespace {namespace}",
  services: "Services of type LoadBalancer: {total}, reachable {reachable}, down {down}, waiting {pending}",
  answering: "answering: {count}",
  starting: "starting, without a ready Pod so far: {count} ({names})",
  paused: "paused: {count} ({names})",
  unchecked: "announced, not checked: {count}",
  moreProofs:
    "There are too many addresses to publish all results. The console has them, and explain --probe shows one.",
  tried: "Last delivery check:",
  triedNow: "Delivery check, just now:",
  probeRefused: "Cannot ask the speakers to check Service {service}: {error}",
  probeLate: "Not every speaker has reported a new result. What follows may be from an earlier check.",
  noServices: "Services of type LoadBalancer: none",
  changeAtSource:
    "{by} ({name}) manages {target} and would undo a patch. Make this change in its source: {patch}",
  lastEvent: "last event: {message}",
  more: "… and {count} more",
  pools: "Pools",
  noPools: "Pools: none. Services get no address without an IPAddressPool.",
  oldConfig:
    'The ConfigMap "config" is not used: MetalLB has used custom resources since 0.13. To convert it: {command} convert',
  "column.pool": "pool",
  "column.addresses": "addresses",
  "column.inUse": "in use",
  "column.advertisedBy": "advertised by",
  nobodyAdvertises: "none",
  speakers: "Speakers",
  noSpeakers: "Speakers: none. No node announces anything.",
  "column.node": "node",
  "column.pod": "Pod",
  "column.state": "state",
  "column.layer2": "layer 2",
  "column.bgp": "BGP",
  ready: "ready",
  drained: "ready, drained",
  drainedWith: "ready, drained, connections: {count}",
  off: "off on purpose",
  notReady: "not ready",
  silent: "does not answer",
  attention: "Needs attention",
  hints: "Good to know",
  unknown: "Not known",
  controllerDown: "no controller is running: nobody renews its Lease",
  unpublished: "the controller cannot publish the speakers' reports: {error}",
  unreported:
    "no controller reports on the speakers of {nodes}. Their status objects may be out of date, and show no address conflicts",
  outOfDate: "the speakers of {nodes} do not reach the API server. Their status objects may be out of date",
  servedClass:
    'speakers serve another class of Services than this report shows. To see those, add --lb-class="{class}"',
  sessions: "BGP sessions: {up} of {total} established",
  sessionErrors: "The last error of each session is on the console's BGP page and in the speaker's log.",
  "column.peer": "peer",
  "column.address": "address",
  "column.bfd": "BFD",
  rejected: "Rejected configuration",
  rejectedBySpeakers: "Configuration rejected by speakers",
  findings: "Configuration warnings",
  silence:
    "If one is intended, put its code, the part after #, into the object's annotation metallb.io/ignore-findings.",
  unwritten:
    "Addresses that no controller has written yet: it is not running, or another version decides differently",
  unwrittenOne: "{service}: {wanted} (now in its status: {seen})",
  nothing: "nothing",
  calm: "Nothing needs attention.",
  refused: "Could not be read, so parts of this report are missing",
  otherClass: "Another load balancer handles Service {service}: its spec.loadBalancerClass is {class}.",
  noService: "There is no Service {service} of type LoadBalancer{hint}",
  otherNamespace: ". Services with this name: {found}",
  notAnnounced: "Service {service} has {address} in spec.externalIPs, and it is not announced",
  noAddress: "No Service has {address}",
  ofPool: "; it belongs to pool {pool}",
  noPool: "; it is in no pool",
  looked: "Steps:",
  "stage.service": "Service",
  "stage.pool": "pool",
  "stage.address": "address",
  "stage.advertisement": "advertisement",
  "stage.node": "node",
  "stage.announcer": "announcer",
} as const;

export type TextKey = keyof typeof english;

const korean: Readonly<Record<TextKey, string>> = {
  of: "{namespace} 네임스페이스의 MetalLB",
  services: "LoadBalancer 타입 서비스: {total}, 연결 가능 {reachable}, 중단 {down}, 대기 {pending}",
  answering: "응답함: {count}",
  starting: "시작 중, 아직 준비된 파드 없음: {count} ({names})",
  paused: "일시 중지: {count} ({names})",
  unchecked: "광고 중, 점검 안 됨: {count}",
  moreProofs:
    "주소가 많아 결과를 모두 게시하지 못했습니다. 전체 결과는 콘솔에서, 하나는 explain --probe로 볼 수 있습니다.",
  tried: "마지막 전달 점검:",
  triedNow: "방금 실행한 전달 점검:",
  probeRefused: "{service} 서비스의 점검을 스피커에 요청할 수 없습니다: {error}",
  probeLate: "새 결과를 보고하지 않은 스피커가 있습니다. 아래 내용은 이전 점검의 결과일 수 있습니다.",
  noServices: "LoadBalancer 타입 서비스: 없음",
  changeAtSource:
    "{target} 오브젝트는 {by}({name})에서 관리하므로 패치가 되돌려집니다. 원본을 다음과 같이 바꾸세요: {patch}",
  lastEvent: "마지막 이벤트: {message}",
  more: "… 그 밖에 {count}개",
  pools: "풀",
  noPools: "풀: 없음. IPAddressPool이 없으면 어떤 서비스도 주소를 받지 못합니다.",
  oldConfig:
    "ConfigMap config는 더 이상 읽지 않습니다. MetalLB 0.13부터는 커스텀 리소스로 설정합니다. {command} convert로 변환하세요.",
  "column.pool": "풀",
  "column.addresses": "주소",
  "column.inUse": "사용 중",
  "column.advertisedBy": "광고 설정",
  nobodyAdvertises: "없음",
  speakers: "스피커",
  noSpeakers: "스피커: 없음. 아무 노드도 광고하지 않습니다.",
  "column.node": "노드",
  "column.pod": "파드",
  "column.state": "상태",
  "column.layer2": "L2",
  "column.bgp": "BGP",
  ready: "준비됨",
  drained: "준비됨, 드레인됨",
  drainedWith: "준비됨, 드레인됨, 연결 {count}개",
  off: "의도적으로 꺼짐",
  notReady: "준비되지 않음",
  silent: "응답 없음",
  attention: "확인이 필요한 문제",
  hints: "참고",
  unknown: "알 수 없는 내용",
  controllerDown: "실행 중인 컨트롤러가 없습니다. Lease가 갱신되지 않고 있습니다",
  unpublished: "컨트롤러가 스피커의 보고를 게시하지 못합니다: {error}",
  unreported:
    "{nodes}의 스피커 상태를 알려 주는 컨트롤러가 없습니다. 상태 오브젝트는 오래되었을 수 있고 주소 충돌은 보여 주지 않습니다",
  outOfDate: "{nodes}의 스피커가 API 서버에 연결하지 못합니다. 상태 오브젝트는 오래되었을 수 있습니다",
  servedClass:
    '스피커가 이 보고와 다른 클래스의 서비스를 처리합니다. 그 서비스를 보려면 --lb-class="{class}" 옵션을 추가하세요',
  sessions: "BGP 세션: {total}개 중 {up}개 연결됨",
  sessionErrors: "각 세션의 마지막 오류는 콘솔의 BGP 페이지와 스피커 로그에서 볼 수 있습니다.",
  "column.peer": "피어",
  "column.address": "주소",
  "column.bfd": "BFD",
  rejected: "거부된 설정",
  rejectedBySpeakers: "스피커가 거부한 설정",
  findings: "확인이 필요한 설정",
  silence:
    "의도한 설정이라면 해당 오브젝트의 metallb.io/ignore-findings 애너테이션에 코드(# 뒤의 부분)를 적으세요.",
  unwritten: "아직 기록되지 않은 주소: 컨트롤러가 실행 중이 아니거나 다른 버전이 다르게 결정했습니다",
  unwrittenOne: "{service}: {wanted} (현재 상태는 {seen})",
  nothing: "없음",
  calm: "문제가 없습니다.",
  refused: "읽을 수 없어 일부 내용이 빠졌습니다",
  otherClass: "{service} 서비스는 다른 로드 밸런서가 처리합니다. spec.loadBalancerClass: {class}",
  noService: "LoadBalancer 타입의 {service} 서비스가 없습니다{hint}",
  otherNamespace: ". 같은 이름: {found}",
  notAnnounced: "{service} 서비스의 spec.externalIPs에 {address} 주소가 있지만 광고되지 않습니다",
  noAddress: "{address} 주소를 가진 서비스가 없습니다",
  ofPool: ". {pool} 풀에 속합니다",
  noPool: ". 어느 풀에도 없습니다",
  looked: "결정 과정:",
  "stage.service": "서비스",
  "stage.pool": "풀",
  "stage.address": "주소",
  "stage.advertisement": "광고 설정",
  "stage.node": "노드",
  "stage.announcer": "광고 노드",
};

export type Translate = TranslateOf<TextKey>;

/** The console's words, with the texts of these commands. */
export type Wording = Words & { readonly translate: Translate };

export function wordingFor(environment: Environment): Wording {
  const translate = translator({ en: english, ko: korean }, environment);
  return { ...words(languageOf(environment)), translate };
}
