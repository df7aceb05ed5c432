export type Severity = "ok" | "note" | "act";

export interface FindingRow {
  readonly severity: Severity;
  /** In the text: always, only with --verbose, or as "not known". By default only what is OK needs --verbose. */
  readonly shown?: "always" | "verbose" | "unknown";
  /** The sentences of a finding, and the next step. */
  readonly en: readonly [string, string?];
  readonly ko: readonly [string, string?];
}

/** Everything that the checks can find. The part before the dot is the subject. */
export const findingTexts = {
  "metallb.absent": {
    severity: "act",
    en: [
      "no MetalLB in namespace {namespace}",
      "use --namespace <name>, or run metallb check cluster to install",
    ],
    ko: [
      "{namespace} 네임스페이스에 MetalLB가 없습니다",
      "--namespace <이름>을 지정하세요. 새로 설치하려면 metallb check cluster 명령을 실행하세요",
    ],
  },
  "metallb.elsewhere": {
    severity: "act",
    en: ["no MetalLB in namespace {namespace}, but in {elsewhere}", "use --namespace {elsewhere}"],
    ko: [
      "MetalLB가 {namespace} 네임스페이스가 아니라 {elsewhere} 네임스페이스에 있습니다",
      "--namespace {elsewhere} 플래그를 쓰세요",
    ],
  },
  "metallb.present": {
    severity: "act",
    en: [
      "MetalLB is installed in namespace {namespace}",
      "do not install beside it; run `metallb check upgrade --namespace {namespace}`",
    ],
    ko: [
      "{namespace} 네임스페이스에 MetalLB가 설치되어 있습니다",
      "나란히 설치하지 말고 `metallb check upgrade --namespace {namespace}` 명령을 실행하세요",
    ],
  },
  "metallb.installed": {
    severity: "note",
    en: [
      "metallb-ts is already installed in namespace {namespace}",
      "`metallb status --namespace {namespace}` says whether it works; for a new version, see docs/upgrading.md",
    ],
    ko: [
      "{namespace} 네임스페이스에 metallb-ts가 이미 설치되어 있습니다",
      "상태는 `metallb status --namespace {namespace}` 명령으로 확인하세요. 새 버전으로 바꾸려면 docs/ko/upgrading.md를 보세요",
    ],
  },
  "metallb.version": {
    severity: "ok",
    shown: "always",
    en: ["MetalLB {version}, BGP mode {mode}, controller {controller}, speaker {speaker}"],
    ko: ["MetalLB {version}, BGP 모드 {mode}, 컨트롤러 {controller}, 스피커 {speaker}"],
  },
  "metallb.untested": {
    severity: "act",
    en: [
      "MetalLB {version} is newer than {tested}, the newest version that we tested. If its speakers and ours do not hear each other, two nodes answer for one address",
      "use a newer metallb-ts, or try the migration on a test cluster first",
    ],
    ko: [
      "MetalLB {version} 버전은 테스트한 최신 버전({tested})보다 새롭습니다. 옛 스피커와 새 스피커가 통신하지 못하면 두 노드가 한 주소에 응답합니다",
      "더 새로운 metallb-ts를 쓰거나 테스트 클러스터에서 먼저 마이그레이션해 보세요",
    ],
  },
  "metallb.unversioned": {
    severity: "note",
    shown: "unknown",
    en: [
      "MetalLB's image names no version ({version}); the newest that we tested is {tested}",
      "its log begins with the version. If that is newer, try the migration on a test cluster first",
    ],
    ko: [
      "MetalLB 이미지에 버전이 없습니다({version}). 테스트한 최신 버전은 {tested}입니다",
      "버전은 로그 첫머리에 있습니다. 더 새로운 버전이면 테스트 클러스터에서 먼저 마이그레이션해 보세요",
    ],
  },
  "metallb.ours": {
    severity: "note",
    shown: "verbose",
    en: [
      "this program already runs as {parts}, image {image}; its flags and ports were not checked",
      "nothing",
    ],
    ko: [
      "이 프로그램이 이미 실행 중입니다({parts}, 이미지 {image}). 그 플래그와 포트는 확인하지 않았습니다",
      "할 일이 없습니다",
    ],
  },
  "metallb.config-map": {
    severity: "act",
    en: [
      "the ConfigMap config holds the configuration of MetalLB before 0.13, and there are no custom resources",
      "`kubectl -n {namespace} get configmap config -o yaml | metallb convert - | kubectl apply -f -`",
    ],
    ko: [
      "컨피그맵 config에 MetalLB 0.13 이전 설정이 있고 커스텀 리소스는 없습니다",
      "`kubectl -n {namespace} get configmap config -o yaml | metallb convert - | kubectl apply -f -`",
    ],
  },
  "metallb.helm": {
    severity: "note",
    en: [
      "installed by Helm, release {release}",
      "run `helm upgrade {release}` with our chart, or follow docs/gitops.md if Flux manages the release; never helm uninstall, which deletes the CRDs and all pools",
    ],
    ko: [
      "Helm 릴리스 {release} 이름으로 설치되어 있습니다",
      "새 차트로 `helm upgrade {release}` 명령을 실행하세요. Flux가 관리하는 릴리스라면 docs/ko/gitops.md를 따르세요. helm uninstall은 CRD와 모든 풀을 지우므로 쓰지 마세요",
    ],
  },
  "metallb.sidecars": {
    severity: "note",
    en: [
      "the containers {sidecars} are removed: the speaker has a BGP engine of its own",
      "kubectl apply removes them only if kubectl apply created them; check that the new DaemonSet has none of them",
    ],
    ko: [
      "컨테이너 {sidecars} 항목이 없어집니다. 스피커에 BGP 엔진이 들어 있습니다",
      "kubectl apply는 kubectl apply로 만든 컨테이너만 지웁니다. 새 데몬셋에 남아 있지 않은지 확인하세요",
    ],
  },
  "nodes.found": {
    severity: "ok",
    shown: "always",
    en: ["{kinds}"],
    ko: ["{kinds}"],
  },
  "nodes.unknown": {
    severity: "note",
    shown: "unknown",
    en: [
      "no node could be read, so architectures, distribution, kernels and labels were not checked",
      "the commands build for amd64 and arm64 and use a registry, which suits every distribution",
    ],
    ko: [
      "읽은 노드가 없어서 아키텍처, 배포판, 커널, 레이블을 확인하지 못했습니다",
      "위 명령은 amd64와 arm64용으로 빌드하고, 어느 배포판에서나 쓸 수 있는 레지스트리를 씁니다",
    ],
  },
  "nodes.architecture": {
    severity: "act",
    en: [
      "the image runs only on amd64 and arm64, so not on {nodes}",
      "keep our Pods off these nodes, with the values speaker.nodeSelector and controller.nodeSelector",
    ],
    ko: [
      "이미지는 amd64와 arm64에서만 실행됩니다. 실행할 수 없는 노드: {nodes}",
      "speaker.nodeSelector와 controller.nodeSelector 값으로 이 노드를 제외하세요",
    ],
  },
  "nodes.excluded": {
    severity: "note",
    en: [
      "every node has the label {label}, so none would announce",
      "the commands set speaker.ignoreExcludeLB=true",
    ],
    ko: [
      "모든 노드에 {label} 레이블이 있어서 광고할 노드가 없습니다",
      "위 명령이 speaker.ignoreExcludeLB=true를 지정합니다",
    ],
  },
  "nodes.abrupt-shutdown": {
    severity: "note",
    en: [
      "the kubelet on {nodes} has no shutdownGracePeriod, so a reboot without a drain can be like a power cut",
      "set shutdownGracePeriod: 30s and shutdownGracePeriodCriticalPods: 10s in the kubelet's configuration (docs/maintenance.md#reboot-without-a-drain)",
    ],
    ko: [
      "{nodes} 노드의 kubelet에 shutdownGracePeriod가 없어, 드레인하지 않은 재부팅이 정전과 같을 수 있습니다",
      "kubelet 설정에 shutdownGracePeriod: 30s와 shutdownGracePeriodCriticalPods: 10s를 지정하세요(docs/ko/maintenance.md#드레인-없는-재부팅)",
    ],
  },
  "crd.ok": {
    severity: "ok",
    en: ["{count} CRDs of metallb.io: ours have all their fields"],
    ko: ["metallb.io CRD {count}개: 새 CRD에 모든 필드가 있습니다"],
  },
  "crd.missing": {
    severity: "note",
    shown: "verbose",
    en: [
      "new CRDs: {names}",
      "nothing: manifests and chart contain them, and MetalLB ignores them. Helm refuses CRDs that kubectl has created",
    ],
    ko: [
      "새로 생기는 CRD: {names}",
      "할 일이 없습니다. 매니페스트와 차트에 들어 있고 MetalLB는 이 CRD를 쓰지 않습니다. kubectl로 먼저 만들면 Helm이 거부합니다",
    ],
  },
  "crd.unknown": {
    severity: "note",
    shown: "verbose",
    en: ["no longer read: {names}", "keep them for a rollback, or delete them later"],
    ko: ["더는 쓰지 않는 CRD: {names}", "되돌릴 때를 위해 두거나 나중에 지우세요"],
  },
  "crd.fields-unused": {
    severity: "note",
    shown: "verbose",
    en: [
      "{crd} {version} has fields that ours lacks, and no object uses them: {fields}",
      "nothing; a rollback restores the old CRD",
    ],
    ko: [
      "{crd} {version}에 새 CRD에는 없는 필드가 있지만 쓰는 오브젝트가 없습니다: {fields}",
      "할 일이 없습니다. 되돌리면 옛 CRD가 복원됩니다",
    ],
  },
  "crd.fields-used": {
    severity: "act",
    en: [
      "{crd} {version}: {objects} use fields that ours lacks, and the API server would drop them: {fields}",
      "save the objects (kubectl get -o yaml) before the CRDs are replaced, and remove these fields",
    ],
    ko: [
      "{crd} {version}: {objects} 오브젝트가 새 CRD에 없는 필드를 씁니다. API 서버가 이 필드를 지웁니다: {fields}",
      "CRD를 바꾸기 전에 오브젝트를 저장하고(kubectl get -o yaml) 이 필드를 빼세요",
    ],
  },
  "crd.fields-added": {
    severity: "note",
    shown: "verbose",
    en: ["{crd} {version}: new fields {fields}", "nothing; MetalLB ignores unknown fields"],
    ko: ["{crd} {version}: 새 필드 {fields}", "할 일이 없습니다. MetalLB는 모르는 필드를 무시합니다"],
  },
  "crd.stored": {
    severity: "act",
    en: [
      "{crd} has objects stored as {versions}, which ours does not serve",
      "write each object of the kind once (kubectl get -o yaml | kubectl replace -f -), then remove the version from status.storedVersions",
    ],
    ko: [
      "{crd}에 새 CRD가 제공하지 않는 {versions} 버전으로 저장된 오브젝트가 있습니다",
      "그 종류의 오브젝트를 모두 한 번씩 다시 쓴 뒤(kubectl get -o yaml | kubectl replace -f -) status.storedVersions에서 그 버전을 지우세요",
    ],
  },
  "crd.conversion": {
    severity: "note",
    shown: "verbose",
    en: [
      "{crd} is converted by the webhook of Service {service}",
      "clients that read v1beta1 need the webhook: keep the Service's name, or use the CRD of k8s/manifests, which our webhook converts",
    ],
    ko: [
      "{crd} 버전 변환은 {service} 서비스의 웹훅이 맡습니다",
      "v1beta1로 읽는 클라이언트에는 이 웹훅이 필요합니다. 서비스 이름을 유지하거나, 새 웹훅이 변환하는 k8s/manifests의 CRD를 쓰세요",
    ],
  },
  "crd.helm": {
    severity: "act",
    en: [
      "Helm release {release} owns {names} without the annotation keep: an upgrade to a chart without CRDs deletes them and all pools",
      "{command}",
    ],
    ko: [
      "Helm 릴리스 {release} 소유인 {names}에 keep 어노테이션이 없습니다. CRD가 없는 차트로 업그레이드하면 CRD와 모든 풀이 지워집니다",
      "{command}",
    ],
  },
  "rights.ok": {
    severity: "ok",
    en: ["the {part} has all permissions that metallb-ts needs"],
    ko: ["{part}: 필요한 권한이 모두 있습니다"],
  },
  "rights.more": {
    severity: "note",
    shown: "verbose",
    en: [
      "the {part} needs more permissions: {rules}",
      "our manifests and chart contain these Roles; apply them before the Pods",
    ],
    ko: [
      "{part}에 더 필요한 권한: {rules}",
      "새 매니페스트와 차트에 이 Role이 들어 있습니다. 파드보다 먼저 적용하세요",
    ],
  },
  "rights.less": {
    severity: "note",
    shown: "verbose",
    en: [
      "the {part} no longer needs: {rules}",
      "MetalLB's speakers need it until the last node is replaced, but our Roles have the same names: run kubectl apply -f docs/examples/migration/rights.yaml first, and delete it afterwards",
    ],
    ko: [
      "{part}에 더는 필요 없는 권한: {rules}",
      "마지막 노드를 교체할 때까지 MetalLB 스피커에는 필요한데 새 Role의 이름이 같습니다. 먼저 kubectl apply -f docs/examples/migration/rights.yaml 명령을 실행하고, 교체가 끝나면 지우세요",
    ],
  },
  "flag.ok": {
    severity: "ok",
    en: ["the {part} has only the flags of MetalLB's own manifests"],
    ko: ["{part}: MetalLB 매니페스트의 플래그만 있습니다"],
  },
  "flag.carry": {
    severity: "act",
    en: ["the {part} has {given}", "set the same for ours, by flag or chart value"],
    ko: ["{part}: {given} 설정이 있습니다", "새 버전에도 플래그나 차트 값으로 똑같이 지정하세요"],
  },
  "flag.without-effect": {
    severity: "note",
    shown: "verbose",
    en: [
      "the {part} has {given}, which ours accepts but ignores",
      "you can keep it; the log says why it is ignored",
    ],
    ko: ["{part}: {given} 설정은 받아들이지만 무시합니다", "그대로 두어도 됩니다. 이유는 로그에 남습니다"],
  },
  "flag.secret-passthrough": {
    severity: "act",
    en: [
      "the speaker has {given}, so the Secrets with BGP passwords are in the namespace of frr-k8s, where ours does not read them",
      "copy the passwordSecret of each BGPPeer to namespace {namespace}",
    ],
    ko: [
      "스피커에 {given} 설정이 있어 BGP 비밀번호 시크릿이 frr-k8s의 네임스페이스에 있습니다. 새 버전은 그곳의 시크릿을 읽지 않습니다",
      "각 BGPPeer의 passwordSecret을 {namespace} 네임스페이스로 복사하세요",
    ],
  },
  "flag.unknown": {
    severity: "act",
    en: ["the {part} has {given}, which ours does not know: it would not start", "remove it"],
    ko: ["{part}: {given} 플래그를 몰라서 시작하지 못합니다", "플래그를 지우세요"],
  },
  "memory.least": {
    severity: "ok",
    shown: "always",
    en: [
      "if you set memory limits, allow at least {speaker} for a speaker and {controller} for a controller",
    ],
    ko: ["메모리 제한을 둔다면 스피커는 {speaker}, 컨트롤러는 {controller} 이상을 권장합니다"],
  },
  "limit.memory": {
    severity: "act",
    en: [
      "the {part} has a memory limit of {limit}, which is too low for ours; we recommend at least {least}",
      "raise the limit: docs/migration.md, Memory",
    ],
    ko: [
      "{part}의 메모리 제한({limit})은 새 버전에 너무 낮습니다. {least} 이상을 권장합니다",
      "제한을 올리세요: docs/ko/migration.md의 메모리",
    ],
  },
  "limit.memory-low": {
    severity: "note",
    en: [
      "the {part} has a memory limit of {limit}; below {least}, the kernel may evict its code, which slows it down",
      "raise the limit: docs/migration.md, Memory",
    ],
    ko: [
      "{part}의 메모리 제한은 {limit}입니다. {least}보다 낮으면 커널이 코드를 메모리에서 내보내 느려질 수 있습니다",
      "제한을 올리세요: docs/ko/migration.md의 메모리",
    ],
  },
  "limit.request": {
    severity: "note",
    en: [
      "the {part} has a {resource} limit of {limit}, below our request of {request}",
      "with manifests, lower the request too, or Kubernetes refuses them; the chart does that itself",
    ],
    ko: [
      "{part}의 {resource} 제한({limit})이 새 버전의 요청량({request})보다 작습니다",
      "매니페스트를 쓴다면 요청량도 낮추세요. 그러지 않으면 Kubernetes가 거부합니다. 차트는 자동으로 낮춥니다",
    ],
  },
  "monitor.job": {
    severity: "note",
    en: [
      "the {part}'s metrics have the label job={job}, which our chart changes",
      'to keep it, set the value prometheus.serviceMonitor.{part}.jobLabel to ""',
    ],
    ko: [
      "{part} 메트릭의 레이블은 job={job}입니다. 새 차트에서는 달라집니다",
      '그대로 두려면 prometheus.serviceMonitor.{part}.jobLabel 값을 ""로 지정하세요',
    ],
  },
  "port.metrics": {
    severity: "note",
    en: [
      "the {part} serves /metrics at {old}; ours at 7472 over HTTP, and at --secure-metrics-port over HTTPS if set",
      "change the scraper, and firewall rules between nodes",
    ],
    ko: [
      "{part}의 /metrics 포트는 {old}입니다. 새 버전은 HTTP 7472이며, --secure-metrics-port를 지정하면 HTTPS도 제공합니다",
      "수집 설정과 노드 사이의 방화벽 규칙을 바꾸세요",
    ],
  },
  "port.metrics-off": {
    severity: "note",
    en: [
      "the {part} has --port=0, which turns its metrics off; ours also needs that port for the console and the speakers' reports",
      "leave ours at its default, 7472",
    ],
    ko: [
      "{part}: --port=0으로 메트릭을 껐습니다. 새 버전은 이 포트를 콘솔과 스피커의 보고에도 씁니다",
      "새 버전에서는 기본값 7472를 그대로 두세요",
    ],
  },
  "port.taken": {
    severity: "act",
    en: [
      "{workload} uses port {port} on the nodes, which our speaker needs for {use}",
      "change the port of one of them",
    ],
    ko: [
      "{workload} 워크로드가 노드의 {port} 포트를 쓰는데, 스피커에 필요한 포트입니다({use})",
      "둘 중 하나의 포트를 바꾸세요",
    ],
  },
  "port.ring": {
    severity: "note",
    en: [
      "our speakers also use UDP port {port}",
      "open it between the nodes; otherwise only memberlist finds failures, after 6 to 14 s",
    ],
    ko: [
      "새 스피커는 UDP {port} 포트도 씁니다",
      "노드 사이에서 여세요. 막혀 있으면 memberlist만 장애를 찾으며 6~14초가 걸립니다",
    ],
  },
  "profile.no-proxy": {
    severity: "note",
    en: [
      "another program replaces kube-proxy ({where}) and bypasses the speakers' rules. The recommended settings still set a dead node's Pods NotReady, but connections break when an address moves",
      "install the recommended settings as usual: a failover waits 5 s here, so connections survive a short fault, as with MetalLB",
    ],
    ko: [
      "kube-proxy를 대신하는 프로그램({where})은 스피커의 규칙을 거치지 않습니다. 여기서는 권장 설정이 다운된 노드의 파드를 NotReady로 설정하지만, 주소가 옮겨질 때 연결을 유지하지는 못합니다",
      "권장 설정을 그대로 설치하세요. 여기서는 장애 조치가 5초를 기다리므로 MetalLB처럼 짧은 장애에도 연결이 유지됩니다",
    ],
  },
  "profile.talos": {
    severity: "note",
    en: [
      "Talos's kernel cannot forward packets to another node ({nodes}). Even with the recommended settings, connections break when an address moves, and metallb.io/serve-from does not work",
      "install the recommended settings as usual: a failover waits 5 s here, so connections survive a short fault, as with MetalLB",
    ],
    ko: [
      "Talos 커널은 패킷을 다른 노드로 포워딩하지 못합니다({nodes}). 여기서는 권장 설정을 써도 주소가 옮겨질 때 연결이 끊기고 metallb.io/serve-from이 동작하지 않습니다",
      "권장 설정을 그대로 설치하세요. 여기서는 장애 조치가 5초를 기다리므로 MetalLB처럼 짧은 장애에도 연결이 유지됩니다",
    ],
  },
  "profile.closed-ports": {
    severity: "note",
    en: [
      "Linux is older than 5.19 on {nodes}, so the speakers may be unable to refuse connections to an address's closed ports",
      "Services work all the same. Update the kernel if such clients should not wait for their timeout",
    ],
    ko: [
      "Linux 5.19 이전 노드({nodes})에서는 스피커가 주소의 닫힌 포트로 오는 연결을 거부하지 못할 수 있습니다",
      "서비스는 그대로 동작합니다. 그런 클라이언트가 타임아웃까지 기다리지 않게 하려면 커널을 업데이트하세요",
    ],
  },
  "profile.prohibited": {
    severity: "note",
    en: [
      "Linux is older than 5.8 on {nodes}, so a node whose firewall rejects the speakers' probes may count as dead",
      "keep TCP port 7946 open between the nodes",
    ],
    ko: [
      "Linux 5.8 이전 노드({nodes})는 방화벽이 스피커의 프로브를 거부하는 노드를 죽은 것으로 볼 수 있습니다",
      "노드 사이의 TCP 7946 포트를 열어 두세요",
    ],
  },
  "ring.mixed": {
    severity: "ok",
    en: ["memberlist on port {port}, encrypted: old and new speakers elect the same announcers"],
    ko: ["memberlist 포트 {port}, 암호화됨: 옛 스피커와 새 스피커가 같은 광고 노드를 선출합니다"],
  },
  "ring.mixed-plain": {
    severity: "ok",
    en: ["memberlist on port {port}: old and new speakers elect the same announcers"],
    ko: ["memberlist 포트 {port}: 옛 스피커와 새 스피커가 같은 광고 노드를 선출합니다"],
  },
  "ring.off": {
    severity: "note",
    en: [
      "memberlist is off: MetalLB's speakers assume that every node has a speaker",
      "replace all nodes at once, or enable memberlist first; otherwise a node without a speaker may be elected",
    ],
    ko: [
      "memberlist가 꺼져 있습니다. MetalLB 스피커는 모든 노드에 스피커가 있다고 가정합니다",
      "모든 노드를 한 번에 교체하거나 먼저 memberlist를 켜세요. 그러지 않으면 스피커가 없는 노드가 선출될 수 있습니다",
    ],
  },
  "ring.plain": {
    severity: "note",
    en: [
      "memberlist is not encrypted: there is no {missing}",
      "start ours without a key as well (no METALLB_ML_SECRET_KEY_PATH) until every node is replaced",
    ],
    ko: [
      "memberlist가 암호화되어 있지 않습니다. 없는 것: {missing}",
      "모든 노드를 교체할 때까지 새 스피커도 키 없이(METALLB_ML_SECRET_KEY_PATH 없이) 시작하세요",
    ],
  },
  "ring.labels": {
    severity: "act",
    en: [
      "MetalLB's speakers find each other by the labels {labels}, which are neither in our manifests nor in our chart",
      "give our Pods these labels, and --ml-labels={labels}, until every node is replaced",
    ],
    ko: [
      "MetalLB 스피커는 {labels} 레이블로 서로를 찾는데, 새 매니페스트와 차트에는 이 레이블이 없습니다",
      "모든 노드를 교체할 때까지 새 파드에도 이 레이블을 붙이고 --ml-labels={labels} 플래그를 지정하세요",
    ],
  },
  "ring.grace": {
    severity: "note",
    en: [
      "MetalLB's speakers have {seconds} s to leave memberlist; if one is killed earlier, takeover starts after 6 to 14 s",
      "replace them in a quiet hour, or set terminationGracePeriodSeconds to 5 first, which restarts them once",
    ],
    ko: [
      "MetalLB 스피커가 memberlist에서 나갈 시간이 {seconds}초입니다. 그 전에 종료되면 6~14초 뒤에 장애 조치가 시작됩니다",
      "트래픽이 적은 시간에 교체하거나 먼저 terminationGracePeriodSeconds를 5로 바꾸세요. 이때 스피커가 한 번 재시작됩니다",
    ],
  },
  "ring.settings": {
    severity: "note",
    shown: "verbose",
    en: [
      "memberlist is configured by the ConfigMap metallb-memberlist-config",
      "nothing; ours reads the same file",
    ],
    ko: [
      "컨피그맵 metallb-memberlist-config로 memberlist를 설정했습니다",
      "할 일이 없습니다. 새 버전도 같은 파일을 읽습니다",
    ],
  },
  "webhook.ok": {
    severity: "ok",
    en: ["the webhooks refuse nothing while the controller is not running"],
    ko: ["컨트롤러가 실행되지 않아도 웹훅이 쓰기를 막지 않습니다"],
  },
  "webhook.fail": {
    severity: "note",
    shown: "verbose",
    en: [
      "failurePolicy is Fail: objects of metallb.io cannot be written while the controller is replaced",
      "do not change the configuration meanwhile; ours uses Ignore, and checks later what was written",
    ],
    ko: [
      "failurePolicy가 Fail입니다. 컨트롤러를 교체하는 동안 metallb.io 오브젝트를 쓸 수 없습니다",
      "그동안 설정을 바꾸지 마세요. 새 버전은 Ignore를 쓰고, 그동안 쓰인 내용은 나중에 검사합니다",
    ],
  },
  "frr.extras": {
    severity: "act",
    en: [
      "the ConfigMap bgpextras has {lines} lines of FRR configuration, which only FRR reads",
      "replace them by fields of BGPPeer and BGPAdvertisement, which docs/configuration.md lists",
    ],
    ko: [
      "컨피그맵 bgpextras에 FRR 설정이 {lines}줄 있습니다. FRR만 읽는 설정입니다",
      "BGPPeer와 BGPAdvertisement의 필드로 바꾸세요. 필드 목록은 docs/ko/configuration.md에 있습니다",
    ],
  },
  "frr.configurations": {
    severity: "act",
    en: [
      "FRRConfiguration objects that MetalLB did not create: {names}. Ours does not read them",
      "keep frr-k8s for them on other ports or nodes, or delete them; two BGP speakers on a node both need port 179",
    ],
    ko: [
      "MetalLB가 만들지 않은 FRRConfiguration: {names}. 새 버전은 읽지 않습니다",
      "다른 포트나 노드에서 frr-k8s를 계속 쓰거나 오브젝트를 지우세요. 한 노드에서 BGP 스피커 두 개가 179 포트를 함께 쓸 수 없습니다",
    ],
  },
  "frr.to-receive": {
    severity: "act",
    en: [
      "frr-k8s installs routes from {neighbour} (toReceive). Ours does that by an annotation, with --net-admin",
      "run: {command}",
    ],
    ko: [
      "frr-k8s가 {neighbour}에서 받은 경로를 설치합니다(toReceive). 새 버전은 어노테이션과 --net-admin으로 설치합니다",
      "실행하세요: {command}",
    ],
  },
  "frr.to-receive-no-peer": {
    severity: "act",
    en: [
      "frr-k8s installs routes from {neighbour} (toReceive), and no BGPPeer has that router",
      "create a BGPPeer for it with the annotation {annotation}, and run the speakers with --net-admin",
    ],
    ko: [
      "frr-k8s가 {neighbour}에서 받은 경로를 설치하는데(toReceive), 그 라우터의 BGPPeer가 없습니다",
      "{annotation} 어노테이션을 붙인 BGPPeer를 만들고 스피커를 --net-admin으로 실행하세요",
    ],
  },
  "frr.subchart": {
    severity: "act",
    en: [
      "the DaemonSet {name} is part of the Helm release: an upgrade would delete it, and end the BGP sessions of all nodes at once",
      "give the objects of frr-k8s the annotation helm.sh/resource-policy=keep: docs/migration.md, Helm to Helm",
    ],
    ko: [
      "{name} 데몬셋이 Helm 릴리스에 속해 있습니다. 업그레이드하면 삭제되어 모든 노드의 BGP 세션이 한꺼번에 끊깁니다",
      "frr-k8s의 오브젝트에 helm.sh/resource-policy=keep 어노테이션을 붙이세요: docs/ko/migration.md의 Helm 릴리스 업그레이드",
    ],
  },
  "frr.made": {
    severity: "note",
    en: [
      "frr-k8s continues to announce by {count} FRRConfiguration objects after MetalLB's speakers are gone",
      "delete the object of each node when its speaker is replaced: docs/migration.md, From frr-k8s mode",
    ],
    ko: [
      "MetalLB 스피커가 없어져도 frr-k8s가 FRRConfiguration {count}개로 계속 광고합니다",
      "노드의 스피커를 교체할 때 그 노드의 오브젝트를 지우세요: docs/ko/migration.md의 frr-k8s 모드에서",
    ],
  },
  "frr.metrics": {
    severity: "note",
    en: [
      "the metrics frrk8s_bgp_* and frrk8s_bfd_* become metallb_bgp_* and metallb_bfd_*, so alerts on the old names stop firing",
      "change your alerts, or relabel the metrics: docs/monitoring.md#alerts-for-frr-k8s",
    ],
    ko: [
      "frrk8s_bgp_*, frrk8s_bfd_* 메트릭이 metallb_bgp_*, metallb_bfd_*로 바뀌므로 이전 이름을 쓰는 알림은 발생하지 않습니다",
      "알림을 고치거나 메트릭 이름을 바꾸세요: docs/ko/monitoring.md#frr-k8s용-알림",
    ],
  },
  "frr.bfd": {
    severity: "note",
    en: [
      "frr-k8s holds the BFD ports that the new speakers need",
      "remove frr-k8s from each node before you replace its speaker: docs/migration.md#from-frr-k8s-with-bfd",
    ],
    ko: [
      "새 스피커에 필요한 BFD 포트를 frr-k8s가 점유하고 있습니다",
      "스피커를 교체하기 전에 그 노드에서 frr-k8s를 제거하세요: docs/ko/migration.md#bfd를-쓰는-frr-k8s에서",
    ],
  },
  "config.ok": {
    severity: "ok",
    en: ["{count} objects of metallb.io are accepted as they are"],
    ko: ["metallb.io 오브젝트 {count}개를 그대로 쓸 수 있습니다"],
  },
  "config.rejected": {
    severity: "act",
    en: ["{object} would be rejected: {message}", "correct it first; everything else stays in effect"],
    ko: ["{object} 거부됨: {message}", "먼저 고치세요. 나머지 설정은 계속 적용됩니다"],
  },
  "config.warned": {
    severity: "note",
    en: ["{object}: {message}", "check whether that is intended; the object is accepted"],
    ko: ["{object}: {message}", "의도한 설정인지 확인하세요. 오브젝트는 적용됩니다"],
  },
  "config.unread": {
    severity: "act",
    en: [
      "{kinds} could not be read, so neither they nor the Services were checked",
      "run it again with more permissions",
    ],
    ko: [
      "{kinds} 항목을 읽을 수 없어서 이 설정과 서비스를 확인하지 못했습니다",
      "더 많은 권한으로 다시 실행하세요",
    ],
  },
  "bgp.features": {
    severity: "ok",
    en: ["{count} BGPPeers use {features}: the speaker supports all of it"],
    ko: ["BGPPeer {count}개가 쓰는 기능을 모두 지원합니다: {features}"],
  },
  "bgp.plain": {
    severity: "ok",
    en: ["{count} BGPPeers use nothing beyond a plain session"],
    ko: ["BGPPeer {count}개가 기본 세션만 씁니다"],
  },
  "bgp.obeyed": {
    severity: "note",
    en: [
      "{names} set {fields}, which frr-k8s ignores and ours applies",
      "check the value: a router may refuse the session because of it",
    ],
    ko: [
      "{names}: frr-k8s가 무시하던 {fields} 필드를 새 버전은 적용합니다",
      "값이 맞는지 확인하세요. 이 값 때문에 라우터가 세션을 거부할 수 있습니다",
    ],
  },
  "bgp.local-pref": {
    severity: "note",
    en: [
      "{names} set no localPref and are sent to iBGP peers: MetalLB's native mode sent 0, ours sends the usual 100",
      "set localPref if a router compares it with other paths",
    ],
    ko: [
      "{names}: localPref 없이 iBGP 피어에 광고합니다. MetalLB native 모드는 0을 보냈고, 새 버전은 기본값 100을 보냅니다",
      "라우터가 다른 경로와 비교한다면 localPref를 지정하세요",
    ],
  },
  "bgp.local-pref-zero": {
    severity: "note",
    en: [
      "{names} set localPref 0 and are sent to iBGP peers: FRR treated that as unset and sent 100; ours sends 0, the lowest preference",
      "remove localPref if that is not intended",
    ],
    ko: [
      "{names}: localPref 0으로 iBGP 피어에 광고합니다. FRR은 지정하지 않은 것으로 보고 100을 보냈지만, 새 버전은 우선순위가 가장 낮은 0을 보냅니다",
      "의도한 설정이 아니면 localPref를 지우세요",
    ],
  },
  "bgp.no-timers": {
    severity: "note",
    en: [
      "{names} have hold time 0, which v1beta1 left: there are no keepalives, so only BFD notices a failed router",
      "set holdTime: 90s if that is not intended",
    ],
    ko: [
      "{names}: v1beta1에서 온 hold time 0이 있습니다. keepalive가 없어서 BFD만 라우터 장애를 알 수 있습니다",
      "의도한 설정이 아니면 holdTime: 90s로 바꾸세요",
    ],
  },
  "service.ok": {
    severity: "ok",
    en: ["{count} Services of type LoadBalancer keep their addresses"],
    ko: ["LoadBalancer 타입 서비스 {count}개의 주소가 그대로 유지됩니다"],
  },
  "service.moves": {
    severity: "act",
    en: [
      "{service} would move from {has} to {wants}: {why}",
      "put its address into a pool, or let the Service request another one, first",
    ],
    ko: [
      "{service}: 주소가 {has}에서 {wants} 주소로 바뀝니다. {why}",
      "먼저 주소를 풀에 넣거나 서비스가 다른 주소를 요청하게 하세요",
    ],
  },
  "service.loses": {
    severity: "act",
    en: ["{service} would lose {has}: {why}", "put its address into a pool first"],
    ko: ["{service}: {has} 주소를 잃습니다. {why}", "먼저 주소를 풀에 넣으세요"],
  },
  "service.gains": {
    severity: "note",
    shown: "verbose",
    en: ["{service} waits for an address in MetalLB and would get {wants}", "nothing"],
    ko: ["{service}: MetalLB에서 주소를 기다리는 중이며 {wants} 주소를 받게 됩니다", "할 일이 없습니다"],
  },
  "service.records": {
    severity: "note",
    shown: "verbose",
    en: ["{count} Services keep their address and get the annotation ip-allocated-from-pool", "nothing"],
    ko: [
      "서비스 {count}개는 주소를 유지하고 ip-allocated-from-pool 어노테이션이 붙습니다",
      "할 일이 없습니다",
    ],
  },
  "service.legacy": {
    severity: "note",
    shown: "verbose",
    en: [
      "{count} Services have annotations of metallb.universe.tf, which are still read",
      "replace the prefix by metallb.io/ when convenient",
    ],
    ko: [
      "서비스 {count}개에 metallb.universe.tf 어노테이션이 있습니다. 계속 읽습니다",
      "편할 때 metallb.io/ 접두사로 바꾸세요",
    ],
  },
  "service.class": {
    severity: "note",
    shown: "verbose",
    en: ["{count} Services have other classes and are not touched: {classes}", "nothing"],
    ko: ["서비스 {count}개는 다른 클래스라서 건드리지 않습니다: {classes}", "할 일이 없습니다"],
  },
  "proxy.ok": {
    severity: "ok",
    en: ["kube-proxy in mode {mode} answers no ARP for addresses of Services"],
    ko: ["kube-proxy({mode} 모드)는 서비스 주소의 ARP에 응답하지 않습니다"],
  },
  "proxy.strict-arp": {
    severity: "act",
    en: [
      "kube-proxy runs in mode ipvs without strictARP: every node answers ARP for every address",
      "run metallb strictarp enable --restart. With kubespray, also set kube_proxy_strict_arp: true",
    ],
    ko: [
      "kube-proxy가 strictARP 없이 ipvs 모드로 실행됩니다. 모든 노드가 모든 주소의 ARP에 응답합니다",
      "metallb strictarp enable --restart 명령을 실행하세요. kubespray에서는 kube_proxy_strict_arp: true도 설정하세요",
    ],
  },
  "proxy.strict-arp-k0s": {
    severity: "act",
    en: [
      "kube-proxy runs in mode ipvs without strictARP: every node answers ARP for every address",
      "set spec.network.kubeProxy.ipvs.strictARP: true in the k0s configuration",
    ],
    ko: [
      "kube-proxy가 strictARP 없이 ipvs 모드로 실행됩니다. 모든 노드가 모든 주소의 ARP에 응답합니다",
      "k0s 설정에 spec.network.kubeProxy.ipvs.strictARP: true를 지정하세요",
    ],
  },
  "proxy.strict-arp-talos": {
    severity: "act",
    en: [
      "kube-proxy runs in mode ipvs without strictARP: every node answers ARP for every address",
      "set config.ipvs.strictARP: true in the KubeProxyConfig document of the Talos machine configuration",
    ],
    ko: [
      "kube-proxy가 strictARP 없이 ipvs 모드로 실행됩니다. 모든 노드가 모든 주소의 ARP에 응답합니다",
      "Talos 머신 설정의 KubeProxyConfig 문서에 config.ipvs.strictARP: true를 지정하세요",
    ],
  },
  "proxy.strict-arp-flag": {
    severity: "act",
    en: [
      "kube-proxy runs in mode ipvs without --ipvs-strict-arp: every node answers ARP for every address",
      "add ipvs-strict-arp=true: with K3s and RKE2 to kube-proxy-arg on every node, with Talos to cluster.proxy.extraArgs",
    ],
    ko: [
      "kube-proxy가 --ipvs-strict-arp 없이 ipvs 모드로 실행됩니다. 모든 노드가 모든 주소의 ARP에 응답합니다",
      "ipvs-strict-arp=true를 추가하세요. K3s와 RKE2는 모든 노드의 kube-proxy-arg에, Talos는 cluster.proxy.extraArgs에 넣습니다",
    ],
  },
  "proxy.unknown": {
    severity: "note",
    shown: "unknown",
    en: [
      "kube-proxy's configuration is not where kubeadm puts it (ConfigMap kube-system/kube-proxy)",
      "in mode ipvs it needs strictARP",
    ],
    ko: [
      "kube-proxy 설정이 kubeadm의 기본 위치(컨피그맵 kube-system/kube-proxy)에 없습니다",
      "ipvs 모드라면 strictARP가 필요합니다",
    ],
  },
  "other.load-balancer": {
    severity: "note",
    shown: "verbose",
    en: [
      "{name} also gives addresses to Services ({where})",
      "nothing; what separates it from MetalLB today, such as a loadBalancerClass, works as before",
    ],
    ko: [
      "{name}: 이 프로그램도 서비스에 주소를 할당합니다({where})",
      "할 일이 없습니다. loadBalancerClass처럼 지금 MetalLB와 구분하는 방법이 그대로 통합니다",
    ],
  },
  "other.service-lb": {
    severity: "act",
    en: [
      "ServiceLB is on ({where}), and would give addresses to the same Services",
      "restart every server with --disable=servicelb (RKE2: without --enable-servicelb). Its Services lose their addresses; metallb check upgrade lists them",
    ],
    ko: [
      "ServiceLB가 켜져 있어서({where}) 같은 서비스에 주소를 할당하게 됩니다",
      "모든 서버를 --disable=servicelb로(RKE2는 --enable-servicelb 없이) 재시작하세요. 기존 서비스는 주소를 잃으며, 목록은 metallb check upgrade로 볼 수 있습니다",
    ],
  },
  "other.rival": {
    severity: "act",
    en: [
      "{name} would give addresses to the same Services ({where})",
      "to replace it and keep the addresses, follow metallb check upgrade instead. To run both, add --set loadBalancerClass=metallb.io/metallb, and give our Services that class",
    ],
    ko: [
      "{name}: 이 프로그램도 같은 서비스에 주소를 할당하게 됩니다({where})",
      "주소를 유지하며 교체하려면 아래 명령 대신 metallb check upgrade의 안내를 따르세요. 함께 쓰려면 --set loadBalancerClass=metallb.io/metallb를 추가하고 서비스에 그 클래스를 지정하세요",
    ],
  },
  "other.finalizer": {
    severity: "note",
    en: [
      "a cloud controller has put the finalizer {finalizer} on {services}; without that program their deletion never ends",
      "once it is stopped, run for each Service: {command}",
    ],
    ko: [
      "클라우드 컨트롤러가 {services}에 {finalizer} 파이널라이저를 붙였습니다. 그 프로그램이 없으면 삭제가 끝나지 않습니다",
      "그 프로그램을 멈춘 뒤 서비스마다 실행하세요: {command}",
    ],
  },
  "switch.found": {
    severity: "note",
    en: [
      "the addresses come from {programs}",
      "the order of steps is in docs/migration.md#from-other-load-balancers",
    ],
    ko: [
      "{programs}이(가) 주소를 할당하고 있습니다",
      "진행 순서는 docs/ko/migration.md#다른-로드-밸런서에서 에 있습니다",
    ],
  },
  "switch.keeps": {
    severity: "ok",
    shown: "always",
    en: ["{service} will have {wants}"],
    ko: ["{service}의 주소는 {wants}이(가) 됩니다"],
  },
  "switch.moves": {
    severity: "act",
    en: ["{service} has {has}, and will have {wants}", "tell its clients"],
    ko: ["{service}의 주소가 {has}에서 {wants}(으)로 바뀝니다", "클라이언트에 알리세요"],
  },
  "switch.waits": {
    severity: "act",
    en: [
      "{service} has {has}, and needs another address: {why}",
      "add free addresses of your network to the pool; a node's own are left out",
    ],
    ko: [
      "{service}의 주소는 {has}이며 다른 주소가 필요합니다: {why}",
      "네트워크의 빈 주소를 풀에 추가하세요. 노드 자신의 주소는 넣지 않았습니다",
    ],
  },
  "switch.egress": {
    severity: "act",
    en: [
      "the Pods of {service} call out from its address, which its pool must allow; kube-vip.io/egress-denied-networks and egress-destination-ports are not read",
      'set metallb.io/allow-egress: "true" on the pool, and give the speakers NET_ADMIN (docs/egress.md)',
    ],
    ko: [
      "{service}의 파드는 서비스 주소를 출발지로 쓰며, 풀이 이를 허용해야 합니다. kube-vip.io/egress-denied-networks와 egress-destination-ports는 읽지 않습니다",
      '풀에 metallb.io/allow-egress: "true"를 설정하고 스피커에 NET_ADMIN을 주세요(docs/ko/egress.md)',
    ],
  },
  "switch.leased": {
    severity: "act",
    en: [
      "{service} has {has} from a DHCP server, which may give it to another host once kube-vip stops; it is left out of the pool",
      "remove its request for 0.0.0.0 or ::. Then exclude the address at the DHCP server and add it to the pool, or get a new one from a pool with metallb.io/dhcp",
    ],
    ko: [
      "{service}의 주소 {has}은(는) DHCP 서버에서 받은 것이어서 kube-vip이 멈추면 다른 호스트에 할당될 수 있습니다. 풀에는 넣지 않았습니다",
      "0.0.0.0이나 :: 요청을 지우세요. 그런 다음 DHCP 서버에서 그 주소를 제외하고 풀에 추가하거나, metallb.io/dhcp가 있는 풀에서 새 주소를 받으세요",
    ],
  },
  "switch.class": {
    severity: "act",
    en: [
      "{service} has the loadBalancerClass {class}, which cannot be changed",
      "install with --lb-class={class}, or create the Service again without it",
    ],
    ko: [
      "{service}의 loadBalancerClass는 {class}이며 바꿀 수 없습니다",
      "--lb-class={class}로 설치하거나, 클래스 없이 서비스를 다시 만드세요",
    ],
  },
  "switch.objects": {
    severity: "note",
    en: [
      "a pool and an advertisement for these addresses are below",
      "apply them after the installation; over BGP use a BGPAdvertisement and a BGPPeer",
    ],
    ko: [
      "이 주소들을 위한 풀과 광고 설정은 아래에 있습니다",
      "설치한 뒤에 적용하세요. BGP에서는 BGPAdvertisement와 BGPPeer를 쓰세요",
    ],
  },
  "other.bgp": {
    severity: "note",
    en: [
      "{name} also speaks BGP on the nodes ({where})",
      "a router accepts one session from an address: use another address or router for ours, as with MetalLB. Ours listens on port 179 only for peers with metallb.io/connection-mode",
    ],
    ko: [
      "{name}: 이 프로그램도 노드에서 BGP를 씁니다({where})",
      "라우터는 주소 하나에서 세션 하나만 받습니다. MetalLB에서처럼 다른 주소나 라우터를 쓰세요. 새 버전은 metallb.io/connection-mode가 있는 피어에만 179 포트를 엽니다",
    ],
  },
  "psa.ok": {
    severity: "ok",
    en: ["namespace {namespace} lets the speaker use the host's network (pod-security {level})"],
    ko: ["{namespace} 네임스페이스에서 스피커가 호스트 네트워크를 쓸 수 있습니다(pod-security {level})"],
  },
  "psa.refuses": {
    severity: "act",
    en: [
      "namespace {namespace} enforces pod-security {level}: the speaker's Pods would be refused",
      "`kubectl label namespace {namespace} pod-security.kubernetes.io/enforce=privileged --overwrite`",
    ],
    ko: [
      "{namespace} 네임스페이스가 pod-security {level} 수준을 강제하므로 스피커 파드가 거부됩니다",
      "`kubectl label namespace {namespace} pod-security.kubernetes.io/enforce=privileged --overwrite`",
    ],
  },
  "psa.admits": {
    severity: "ok",
    en: ["Pod Security admitted a speaker in a dry run"],
    ko: ["드라이 런에서 파드 보안이 스피커를 허용했습니다"],
  },
  "psa.needs-label": {
    severity: "note",
    en: [
      "Pod Security enforces {level}, and refused a speaker in a dry run",
      "the commands label namespace {namespace} as privileged",
    ],
    ko: [
      "파드 보안이 {level} 수준을 강제하여 드라이 런에서 스피커를 거부했습니다",
      "위 명령이 {namespace} 네임스페이스에 privileged 레이블을 붙입니다",
    ],
  },
  "psa.unknown": {
    severity: "note",
    shown: "unknown",
    en: [
      "a dry run did not show whether Pod Security admits the speakers: {why}",
      "the commands label the namespace anyway. Any other policy must allow the host network, NET_RAW and NET_ADMIN there",
    ],
    ko: [
      "파드 보안이 스피커를 허용하는지 드라이 런으로 확인하지 못했습니다: {why}",
      "위 명령은 만일에 대비해 네임스페이스에 레이블을 붙입니다. 다른 정책이 있다면 호스트 네트워크, NET_RAW, NET_ADMIN을 허용해야 합니다",
    ],
  },
  "unread.refused": {
    severity: "note",
    shown: "unknown",
    en: ["{what} could not be read: {why}", "checks that need it were skipped"],
    ko: ["{what} 항목을 읽을 수 없습니다: {why}", "이 항목이 필요한 확인은 건너뛰었습니다"],
  },
} as const satisfies Record<string, FindingRow>;

export type FindingCode = keyof typeof findingTexts;

export const frame = {
  en: {
    ok: "OK",
    note: "note",
    act: "must act",
    unknown: "not known",
    summary: "{act} to do first, {note} to know, {unknown} not known.",
    hidden: "--verbose shows {count} more, for which there is nothing to do.",
    head: "To replace MetalLB in namespace {namespace}, follow docs/migration.md. In this cluster:",
  },
  ko: {
    ok: "정상",
    note: "참고",
    act: "조치 필요",
    unknown: "알 수 없음",
    summary: "먼저 할 일 {act}건, 참고 {note}건, 알 수 없음 {unknown}건.",
    hidden: "할 일이 없는 {count}건은 --verbose로 볼 수 있습니다.",
    head: "{namespace} 네임스페이스의 MetalLB를 교체하려면 docs/ko/migration.md를 따르세요. 이 클러스터의 점검 결과:",
  },
} as const;
