/** Messages about a field of the old configuration, and about input without a configuration. */
const english = {
  "field-unknown": "MetalLB had no such field; known fields: {known}",
  malformed: "{found} is not {wanted}",
  "name-missing": "it has no name, so it cannot be converted",
  "name-duplicate":
    '"{name}" is already the name of {first}; MetalLB refused such a configuration as a whole',
  "protocol-unknown": '"{found}" is neither layer2 nor bgp: the pool is converted, but nothing announces it',
  "protocol-missing":
    "it is missing: the pool is converted, but nothing announces it; layer2 and bgp are allowed",
  "advertisements-of-layer2": "a layer2 pool has no bgp-advertisements; MetalLB refused them",
  "no-peers": "there are no peers: pools with protocol bgp reach no router until you create a BGPPeer",
  "pool-renamed":
    '"{old}" cannot be the name of an object; it is "{name}" now. Change the annotation address-pool of Services that request this pool',
  "profile-renamed": '"{old}" cannot be the name of an object; it is "{name}" now, also where peers name it',
  "password-plain": "everyone who may read BGPPeers can read this password; use a Secret and passwordSecret",
  "input.malformed": "line {line} is not YAML: {detail}",
  "input.empty": "it is empty",
  "input.no-config-key":
    "the ConfigMap has no data.config; MetalLB before 0.13 read its configuration from there",
  "input.several": "there are {count} configurations ({names}); give one of them",
  "input.other":
    "it is neither a ConfigMap, nor Helm values with configInline, nor a configuration of MetalLB before 0.13, which has {known}",
  "input.objects": "kind {kind} is not a ConfigMap; custom resources of metallb.io need no conversion",
  summary:
    "{objects object|objects} made; {lost value|values} not converted; {rejected object|objects} would be rejected",
} as const;

export type TextKey = keyof typeof english;

const korean: Readonly<Record<TextKey, string>> = {
  "field-unknown": "MetalLB에 그런 필드는 없었습니다. 여기서 쓸 수 있는 필드: {known}",
  malformed: "{found} 은(는) 잘못된 값입니다. 필요한 값: {wanted}",
  "name-missing": "이름이 없어서 아무것도 만들 수 없습니다",
  "name-duplicate": '"{name}" 은(는) 이미 {first} 의 이름입니다. MetalLB는 이런 설정을 통째로 거부했습니다',
  "protocol-unknown": '"{found}" 은(는) layer2도 bgp도 아닙니다. 풀은 옮기지만 광고하는 것이 없습니다',
  "protocol-missing":
    "지정되지 않았습니다. 풀은 옮기지만 광고하는 것이 없습니다. layer2와 bgp를 쓸 수 있습니다",
  "advertisements-of-layer2": "layer2 풀에는 bgp-advertisements가 없습니다. MetalLB도 거부했습니다",
  "no-peers":
    "피어가 없습니다. BGPPeer를 만들 때까지 protocol이 bgp인 풀은 어느 라우터에도 알려지지 않습니다",
  "pool-renamed":
    '"{old}" 은(는) 오브젝트 이름이 될 수 없어 "{name}" 이(가) 되었습니다. address-pool 어노테이션으로 이 풀을 요청하는 서비스는 새 이름을 써야 합니다',
  "profile-renamed":
    '"{old}" 은(는) 오브젝트 이름이 될 수 없어 "{name}" 이(가) 되었고, 피어에서도 바뀌었습니다',
  "password-plain":
    "비밀번호가 BGPPeer에 그대로 있어 BGPPeer를 읽을 수 있는 누구나 볼 수 있습니다. 시크릿에 두고 passwordSecret으로 지정하세요",
  "input.malformed": "{line}번째 줄이 YAML이 아닙니다: {detail}",
  "input.empty": "비어 있습니다",
  "input.no-config-key": "컨피그맵에 data.config가 없습니다. 0.13 이전의 MetalLB는 설정을 거기서 읽었습니다",
  "input.several": "설정이 {count}개 있습니다({names}). 하나만 주세요",
  "input.other":
    "컨피그맵도, configInline이 있는 Helm 값도, 0.13 이전 MetalLB의 설정도 아닙니다. 그런 설정에는 {known} 항목이 있습니다",
  "input.objects": "{kind} 은(는) 컨피그맵이 아닙니다. metallb.io의 커스텀 리소스는 변환할 필요가 없습니다",
  summary: "오브젝트 {objects}개를 만들었습니다. 바꾸지 못한 값 {lost}개, 거부될 오브젝트 {rejected}개",
};

export const catalogues = { en: english, ko: korean };

/** Messages about settings that the new objects lack; the others are notes. */
export const losses: ReadonlySet<TextKey> = new Set([
  "field-unknown",
  "malformed",
  "name-missing",
  "name-duplicate",
  "protocol-unknown",
  "protocol-missing",
  "advertisements-of-layer2",
] as const);
