# The keys of MetalLB's chart have the same meaning here. Those of FRR and its sidecars have no effect; the notes after the
# installation name them. "New" marks keys that MetalLB's chart does not have.

# New: "recommended" turns on speaker.netAdmin and controller.markDeadPods, and runs two controllers. Values that you set win.
profile: ""

imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""
# Serve only Services with this class; empty: only Services without one.
loadBalancerClass: ""

# New: pools, advertisements and peers, applied by a Job; see docs/installation.md. Without this value the chart changes and
# deletes none of them. With {} it deletes those that it created.
configuration:
  # The pool first-pool and its L2Advertisement: one range, or a list.
  # layer2Addresses: 192.168.1.240-192.168.1.250
  # Objects by name, each with the fields of its spec, and with labels and annotations if you need them.
  # ipAddressPools:
  #   routed: { addresses: [203.0.113.0/28] }
  # bgpAdvertisements:
  #   routed: { ipAddressPools: [routed] }
  # bgpPeers:
  #   router: { myASN: 64500, peerASN: 64501, peerAddress: 192.168.1.1 }
  # l2Advertisements, bfdProfiles and communities have the same form.
  # Allows one upgrade to remove a pool, a range, or the last advertisement or peer that a Service uses.
  # removeInUse: true

rbac:
  create: true

# For metrics over HTTPS (prometheus.metricsPort), and the webhooks.
tls:
  # VersionTLS12 or VersionTLS13; empty: 1.3.
  minVersion: ""
  # Names of TLS 1.2 suites, separated by commas.
  cipherSuites: ""
  # Numbers of curves, separated by commas.
  curvePreferences: ""
  # Secrets with tls.crt and tls.key; empty: each Pod creates a certificate.
  controllerMetricsTLSSecret: ""
  speakerMetricsTLSSecret: ""
  # New: serves the console over HTTPS.
  consoleTLSSecret: ""

prometheus:
  # Annotations prometheus.io/scrape and prometheus.io/port on the Pods, unless metrics are HTTPS only.
  scrapeAnnotations: true
  # HTTPS port of /metrics for accounts with the right to read it; MetalLB uses 9120. 0 or 7472: HTTP on 7472, for everyone.
  metricsPort: 0
  # Gives this service account the rights to find Pods and Services in this namespace and to read /metrics.
  rbacPrometheus: true
  serviceAccount: ""
  namespace: ""

  # For the Prometheus operator. Enable podMonitor or serviceMonitor, not both.
  podMonitor:
    enabled: false
    additionalLabels: {}
    annotations: {}
    jobLabel: app.kubernetes.io/name
    interval:
    metricRelabelings: []
    relabelings: []
    tlsConfig:
      insecureSkipVerify: true
  serviceMonitor:
    enabled: false
    # New: controller.jobLabel and speaker.jobLabel override jobLabel. With "" the job is the Service's name, as it is for
    # MetalLB's controller.
    controller:
      additionalLabels: {}
      annotations: {}
      tlsConfig:
        insecureSkipVerify: true
    speaker:
      additionalLabels: {}
      annotations: {}
      tlsConfig:
        insecureSkipVerify: true
    jobLabel: app.kubernetes.io/name
    interval:
    metricRelabelings: []
    relabelings: []

  prometheusRule:
    enabled: false
    additionalLabels: {}
    annotations: {}
    staleConfig:
      enabled: true
      labels: { severity: warning }
    configNotLoaded:
      enabled: true
      labels: { severity: warning }
    addressPoolExhausted:
      enabled: true
      # Regular expression of pools without this alert.
      excludePools: ""
      labels: { severity: critical }
    addressPoolUsage:
      enabled: true
      excludePools: ""
      thresholds:
        - percent: 75
          labels: { severity: warning }
        - percent: 85
          labels: { severity: warning }
        - percent: 95
          labels: { severity: critical }
    bgpSessionDown:
      enabled: true
      labels: { severity: critical }
    # New: the alerts that MetalLB's chart does not have.
    moreAlerts:
      enabled: true
      # Names of alerts to leave out.
      except: []
    extraAlerts: []

controller:
  enabled: true
  # all, debug, info, warn, error or none
  logLevel: info
  # enabled, disabled, or onlywebhook: validates objects only
  webhookMode: enabled
  image:
    repository: localhost/metallb-ts
    # Empty: the chart's appVersion. A digest may follow: <tag>@sha256:<digest>.
    tag: ""
    pullPolicy: ""
  # New: with two or more, a Lease decides which one leads. Empty: two with the profile; else one, or as set by an autoscaler.
  replicas:
  # New: marks a dead node's Pods as not ready within a second (docs/dead_nodes.md). It gives the controller the rights to list
  # all Pods, and to patch their status. Use two replicas with it. Empty: as the profile says.
  markDeadPods:
  revisionHistoryLimit: 3
  strategy:
    # The new controller is ready before the old one stops.
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  # New: keeps the console's history when the Pod restarts. Needs one replica; the old Pod stops before the new one starts.
  # The volume ties its controller to a node: a local volume for good, another one until it is detached. While that
  # node is down, only the profile's second controller, <fullname>-standby, gives new Services an address.
  history:
    persistence:
      enabled: false
      size: 1Gi
      # Empty: the cluster's default.
      storageClass: ""
      # Use this PersistentVolumeClaim instead of creating one.
      existingClaim: ""
  # New: a node drain waits for the new controller.
  podDisruptionBudget:
    enabled: true
  serviceAccount:
    create: true
    # Empty: <fullname>-controller.
    name: ""
    annotations: {}
  securityContext:
    runAsNonRoot: true
    runAsUser: 65534
    runAsGroup: 65534
    fsGroup: 65534
    seccompProfile: { type: RuntimeDefault }
  # A request above its limit is lowered to the limit. Helm's notes warn of a memory limit that is too low.
  resources:
    requests: { cpu: 50m, memory: 128Mi }
  # In addition to kubernetes.io/os: linux.
  nodeSelector: {}
  tolerations: []
  priorityClassName: system-cluster-critical
  runtimeClassName: ""
  affinity: {}
  podAnnotations: {}
  # Additional labels of the Pods.
  labels: {}
  livenessProbe:
    enabled: true
    port: 17472
    initialDelaySeconds: 10
    periodSeconds: 10
    failureThreshold: 3
  readinessProbe:
    enabled: true
    port: 17472
    periodSeconds: 5
    failureThreshold: 3
  extraContainers: []

speaker:
  enabled: true
  logLevel: info
  # Also run on control plane nodes.
  tolerateMaster: true
  memberlist:
    # If off, speakers do not detect failed nodes. Only for a single node, or for BGP alone.
    enabled: true
    mlBindPort: 7946
    # Bind to this address instead of the Pod's.
    mlBindAddrOverride: ""
    mlSecretKeyPath: /etc/ml_secret_key
  # memberlist's profile for wide-area networks
  wanConfig: false
  # New: time between heartbeats in the ring: 50ms, 100ms, 150ms or 300ms; empty: 150ms.
  ringInterval: ""
  # New: a silent node keeps its addresses this much longer. auto: 0s where its connections survive that, and else 5s, as in
  # MetalLB. Empty: auto with netAdmin, and else 0s.
  takeoverDelay: ""
  # New: speakers check that each node delivers traffic; one that does not loses its addresses.
  deliveryCheck: true
  # New: how long another speaker answers for a node whose speaker restarts ("0s": move its addresses); empty: 60s.
  standInTime: ""
  # New: how often gratuitous ARP is repeated for the switches (0: never); empty: 60s.
  gratuitousRefresh: ""
  # In seconds. Replaces gratuitousRefresh, and sends both an ARP request and a reply each time.
  gratuitousARPInterval:
  # New: the capability NET_ADMIN. Speakers then keep connections when an address moves, and count traffic. Empty: as the
  # profile says.
  netAdmin:
  # New, with netAdmin: kubectl drain also moves a node's addresses, where that keeps their connections. Empty: as the profile says.
  drainOnCordon:
  # New, with netAdmin: for how long after a move connections are kept (0s: not at all); empty: 1h.
  keepConnections: ""
  # New, with netAdmin: how long the open connections of a missing node wait for it (0s: not at all); empty: 5s.
  resetDelay: ""
  # New, with netAdmin: the addresses of Services answer ping.
  answerPing: true
  # New, with netAdmin: requests avoid the Pods of a dead node before Kubernetes gives it up.
  avoidDeadNodes: true
  # New, with netAdmin: the protocol number of the speaker's routes and rules; empty: 109.
  routeProtocol:
  # New, for metallb.io/return-via: routing tables, rule priority and mark bits; empty: 10900, 30900 and 0x3f.
  returnTable:
  returnRulePriority:
  returnMarkMask:
  # Do not announce on interfaces of Pods and containers (ConfigMap <fullname>-excludel2).
  excludeInterfaces:
    enabled: true
  # Also announce from nodes with the label node.kubernetes.io/exclude-from-external-load-balancers.
  ignoreExcludeLB: false
  # The Secret that the speakers share, created by the controller; empty: <fullname>-memberlist.
  secretName: ""
  image:
    repository: localhost/metallb-ts
    tag: ""
    pullPolicy: ""
  # Empty: 10.
  revisionHistoryLimit:
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { maxUnavailable: 1 }
  serviceAccount:
    create: true
    name: ""
    annotations: {}
  securityContext:
    seccompProfile: { type: RuntimeDefault }
  # A request above its limit is lowered to the limit. Helm's notes warn of a memory limit that is too low.
  resources:
    requests: { cpu: 50m, memory: 128Mi }
  nodeSelector: {}
  tolerations: []
  priorityClassName: system-node-critical
  runtimeClassName: ""
  affinity: {}
  podAnnotations: {}
  labels: {}
  livenessProbe:
    enabled: true
    port: 17472
    initialDelaySeconds: 10
    periodSeconds: 10
    failureThreshold: 3
  readinessProbe:
    enabled: true
    port: 17472
    periodSeconds: 5
    failureThreshold: 3
  startupProbe:
    enabled: false
    failureThreshold: 30
    periodSeconds: 5
  extraContainers: []

# New: the console behind a proxy; see docs/access.md. None of this exposes /metrics.
console:
  # The address that users type, perhaps with a path: https://example.net/metallb. Ingress and HTTPRoute take host and path from it.
  url: ""
  # Where "Log out" leads if a proxy logs users in: https://example.net/oauth2/sign_out.
  logoutUrl: ""
  service:
    enabled: true
    type: ClusterIP
    annotations: {}
  ingress:
    enabled: false
    className: ""
    annotations: {}
    # Secret with the certificate of an https URL; empty: the ingress controller's default.
    tlsSecret: ""
  httpRoute:
    enabled: false
    parentRefs: []
    annotations: {}
    filters: []

# Definitions and their objects stay in the cluster when this is turned off or the release is uninstalled.
crds:
  enabled: true
  # While no controller answers, Ignore stores invalid objects, and the controller rejects them later; Fail, MetalLB's default,
  # refuses all objects.
  validationFailurePolicy: Ignore

networkpolicies:
  enabled: false
  # Also block all traffic of the other Pods in the namespace.
  defaultDeny: false
  # Port of the API server itself. 443 and MicroK8s' 16443 are always allowed.
  apiPort: 6443
