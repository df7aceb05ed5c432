export interface Alert {
  readonly name: string;
  readonly severity: "info" | "warning" | "critical";
  /** PromQL. Every controller replica reports pools and Services, so expressions take the maximum. */
  readonly expr: string;
  /** How long the condition must hold; absent: fires at once. */
  readonly for?: string;
  /** One line; may use Prometheus' templates. */
  readonly summary: string;
  /** The meaning, and where to look. */
  readonly description: string;
}

const inUse = "max by (pool) (metallb_allocator_addresses_in_use_total)";
const usable = "max by (pool) (metallb_allocator_addresses_total)";
const usage = (percent: number): Alert => ({
  name: `MetalLBAddressPoolUsage${percent}Percent`,
  severity: percent >= 95 ? "critical" : "warning",
  expr: `${inUse} / ${usable} * 100 > ${percent}`,
  summary: `Pool {{ $labels.pool }} is more than ${percent} % full`,
  description: `{{ printf "%.0f" $value }} % of its addresses are in use. Add a range or another pool.`,
});

const where = "{{ $labels.instance }}";
/** Without a controller the series is missing, so every session that is down alerts. */
const unlessStandby = "unless on (peer, vrf) metallb_controller_standby_router";

/** The alerts that MetalLB has too. */
const metallbs: readonly Alert[] = [
  {
    name: "MetalLBStaleConfig",
    severity: "warning",
    expr: "metallb_k8s_client_config_stale_bool == 1",
    for: "1m",
    summary: `${where} rejects an object of the configuration`,
    description:
      "All other objects are in effect. kubectl get configurationstates -A and the console show which one and why.",
  },
  {
    name: "MetalLBConfigNotLoaded",
    severity: "warning",
    expr: "metallb_k8s_client_config_loaded_bool == 0",
    for: "1m",
    summary: `${where} has not loaded the configuration`,
    description: "The API server does not answer or denies access. See the Pod's log.",
  },
  {
    name: "MetalLBAddressPoolExhausted",
    severity: "critical",
    expr: `${inUse} >= ${usable}`,
    for: "1m",
    summary: "Pool {{ $labels.pool }} has no free address",
    description:
      "The next Service that requests an address from it stays pending. Add a range or another pool.",
  },
  usage(75),
  usage(85),
  usage(95),
  {
    name: "MetalLBBGPSessionDown",
    severity: "critical",
    expr: `metallb_bgp_session_up == 0 ${unlessStandby}`,
    for: "1m",
    summary: `The BGP session of ${where} with {{ $labels.peer }} is down`,
    description: "The console's BGP page and kubectl get bgpsessionstates -A show its last error.",
  },
];

const allocation: readonly Alert[] = [
  {
    name: "MetalLBServicePending",
    severity: "warning",
    expr: "max(metallb_controller_service_pending_oldest_seconds) > 300",
    for: "1m",
    summary: "A Service has been waiting for an address for more than five minutes",
    description: "kubectl describe service, metallb explain and the console show why.",
  },
  {
    name: "MetalLBIPAllocationFailure",
    severity: "warning",
    expr: "sum by (pool, reason) (increase(metallb_allocator_addresses_errors_total[5m])) > 0",
    summary: "No address could be allocated: {{ $labels.reason }}",
    description: "Pool: {{ $labels.pool }} (empty if several are affected). See the Service's events.",
  },
  {
    name: "MetalLBPoolsVanished",
    severity: "critical",
    expr: "max(metallb_allocator_holding_bool) == 1",
    for: "1m",
    summary: "All address pools are gone; Services keep their addresses",
    description:
      "No new addresses are allocated. Apply the IPAddressPools again: nothing changes for existing Services.",
  },
];

const announcement: readonly Alert[] = [
  {
    name: "MetalLBServiceNotAnnounced",
    severity: "warning",
    expr: 'label_join(max by (namespace, service) (metallb_allocator_ip_addresses_in_use_total) > 0, "service", "/", "namespace", "service") unless on (service) metallb_speaker_announced unless on (service) metallb_controller_service_phase',
    for: "5m",
    summary: "No node announces the address of {{ $labels.service }}",
    description:
      "It has no ready endpoint, no advertisement or no eligible node: metallb explain shows which.",
  },
  {
    name: "MetalLBServiceDown",
    severity: "warning",
    expr: 'max by (service) (metallb_controller_service_health{health="down"}) and on (service) metallb_speaker_announced unless on (service) metallb_controller_service_phase',
    for: "5m",
    summary: "{{ $labels.service }} is announced, but clients do not reach it",
    description: "metallb explain --probe checks it step by step, and names the cause.",
  },
  {
    name: "MetalLBLinkFull",
    severity: "warning",
    // The value is the rate of the busiest address, or that of the card if no address is known to fill it.
    expr: "max by (node, interface, ip, service) (metallb_controller_full_link_address_bits_per_second) or on (node, interface) max by (node, interface) (metallb_controller_full_link_bits_per_second)",
    for: "1m",
    summary:
      "The link of {{ $labels.node }} on {{ $labels.interface }} is full: {{ if $labels.ip }}{{ $labels.ip }} ({{ $labels.service }}){{ else }}the card{{ end }} carries {{ humanize $value }}bit/s",
    description:
      "Services on this link lose requests. Limit the traffic, spread it over several nodes, or use a faster link. metallb status has the details.",
  },
  {
    name: "MetalLBTwoAnnouncers",
    severity: "critical",
    expr: 'count by (ip) (max by (ip, node) (metallb_speaker_announced{protocol="layer2"})) > 1',
    for: "1m",
    summary: "{{ $value }} nodes announce {{ $labels.ip }} in layer 2",
    description: "Their speakers do not see each other. Check the network between these nodes.",
  },
  {
    name: "MetalLBAddressConflict",
    severity: "critical",
    expr: "max by (ip, node) (metallb_speaker_address_conflicts) > 0",
    summary: "Another host uses {{ $labels.ip }}",
    description:
      "Detected by {{ $labels.node }}. The console and the Service's events show the host's MAC address.",
  },
  {
    name: "MetalLBNodeNotDelivering",
    severity: "critical",
    expr: "max by (node, service, ip, port) (metallb_speaker_delivery_failing) > 0",
    summary: "Node {{ $labels.node }} does not deliver traffic",
    description:
      "SYNs to {{ $labels.ip }}, port {{ $labels.port }} (Service {{ $labels.service }}), get no answer through it, but do through another node. Check its forwarding, firewall, routes to Pods and kube-proxy.",
  },
  {
    name: "MetalLBAnnouncersUnsteady",
    severity: "warning",
    expr: 'sum(increase(metallb_speaker_announcer_changes_total[30m])) > 6 * count(count by (ip) (metallb_speaker_announced{protocol="layer2"}))',
    summary: "Addresses moved between nodes more than three times in half an hour",
    description:
      "Nodes fail repeatedly, or the network drops packets between speakers. See the metric's label cause.",
  },
  {
    name: "MetalLBHighARPTraffic",
    severity: "warning",
    expr: "sum by (ip, node) (rate(metallb_layer2_requests_received_total[1m])) > 100",
    for: "3m",
    summary: "{{ $labels.node }} gets more than 100 ARP requests a second for {{ $labels.ip }}",
    description: "Possible causes: a scan, a loop in the network, or a host that does not get the answers.",
  },
  {
    name: "MetalLBARPResponseFailure",
    severity: "critical",
    expr: "sum by (ip, node) (rate(metallb_layer2_responses_sent_total[1m])) < 0.5 * sum by (ip, node) (rate(metallb_layer2_requests_received_total[1m]))",
    for: "2m",
    summary: "{{ $labels.node }} answers less than half of the ARP requests for {{ $labels.ip }}",
    description: "The interface may be down, or sending fails. See the speaker's log.",
  },
];

const sessions: readonly Alert[] = [
  {
    name: "MetalLBBGPFlapping",
    severity: "warning",
    expr: "changes(metallb_bgp_session_up[15m]) > 4",
    summary: `The BGP session of ${where} with {{ $labels.peer }} is flapping`,
    description: "{{ $value }} changes in 15 minutes. The console's BGP page shows its last error.",
  },
  {
    name: "MetalLBBGPNothingAnnounced",
    severity: "info",
    expr: 'metallb_bgp_announced_prefixes_total == 0 and metallb_bgp_session_up == 1 and on () count(metallb_speaker_announced{protocol="bgp"}) > 0',
    for: "15m",
    summary: `${where} announces no prefix to {{ $labels.peer }}`,
    description:
      "Other peers receive routes. This is intended if advertisements select peers or all local endpoints are on other nodes.",
  },
  {
    name: "MetalLBBFDSessionDown",
    severity: "critical",
    expr: `metallb_bfd_session_up == 0 ${unlessStandby}`,
    for: "1m",
    summary: `The BFD session of ${where} with {{ $labels.peer }} is down`,
    description: "The BGP session stays down until BFD is up again.",
  },
  {
    name: "MetalLBBFDFlapping",
    severity: "warning",
    expr: "increase(metallb_bfd_session_down_events[15m]) > 3",
    summary: `The BFD session of ${where} with {{ $labels.peer }} is flapping`,
    description: "Its intervals may be too short for the network or for the router's CPU.",
  },
];

const health: readonly Alert[] = [
  {
    name: "MetalLBControllerAbsent",
    severity: "critical",
    expr: "absent(metallb_controller_services_pending)",
    for: "5m",
    summary: "Prometheus finds no controller",
    description: "If none runs, new Services get no address. Alerts about pools cannot fire.",
  },
  {
    name: "MetalLBSpeakerMissing",
    severity: "warning",
    // Older controllers lack the second metric.
    expr: 'max(metallb_controller_speakers{answers="false"}) - (max(metallb_controller_speakers_switched_off) or vector(0)) > 0',
    for: "5m",
    summary: "The controller cannot reach {{ $value }} speakers",
    description: "The console's speakers page lists them.",
  },
  {
    name: "MetalLBMembersDisagree",
    severity: "warning",
    expr: 'max(metallb_speaker_members{state="alive"}) - min(metallb_speaker_members{state="alive"}) > 0',
    for: "5m",
    summary: "Speakers disagree about which of them are alive",
    description: "Port 7946 (TCP and UDP) or 7947 (UDP) may be blocked between some nodes.",
  },
  {
    name: "MetalLBCachedState",
    severity: "warning",
    expr: "metallb_k8s_client_cached_state_bool == 1",
    for: "5m",
    summary: `${where} has had no connection to the API server for five minutes`,
    description: "Announcements continue, but changes of Services and endpoints are not applied.",
  },
  {
    name: "MetalLBForbidden",
    severity: "warning",
    expr: "metallb_k8s_client_forbidden == 1",
    for: "5m",
    summary: `${where} may not {{ $labels.verb }} {{ $labels.resource }}`,
    description: "Apply the ClusterRoles and Roles of this version.",
  },
  {
    name: "MetalLBCertificateEnds",
    severity: "warning",
    expr: "min by (instance, use) (metallb_tls_certificate_not_after_seconds) - time() < 14 * 86400",
    for: "1h",
    summary: `The {{ $labels.use }} certificate of ${where} expires in {{ $value | humanizeDuration }}`,
    description:
      "Renew the certificate in the folder of the flag --*-cert-dir; those that MetalLB creates renew themselves.",
  },
  {
    name: "MetalLBSafeMode",
    severity: "warning",
    expr: "max(metallb_controller_safe_mode) == 1",
    for: "1m",
    summary: "Safe mode is on",
    description:
      "The checks and automatic actions are off, and a failover takes about 5 seconds. To leave safe mode, delete the ConfigMap metallb-safe-mode.",
  },
  {
    name: "MetalLBFeatureStopped",
    severity: "warning",
    // The first pauses are shorter than a scrape interval, so the gauge alone misses a feature that fails again and again.
    expr: "metallb_feature_stopped == 1 or increase(metallb_feature_failures_total[30m]) > 1.5",
    for: "1m",
    summary: `A bug has stopped the optional feature {{ $labels.feature }} in {{ or $labels.pod $labels.instance }}`,
    description:
      "Addresses are still allocated and announced, and the feature starts again after a pause. metallb status names the node. Please report the bug with the stack trace from the Pod's log.",
  },
  {
    name: "MetalLBVersionSkew",
    severity: "info",
    expr: "count(count by (version) (metallb_build_info)) > 1",
    for: "30m",
    summary: "{{ $value }} versions are running",
    description: "This is normal during an upgrade. kubectl rollout status shows whether it is stuck.",
  },
  {
    name: "MetalLBEventLoopLag",
    severity: "warning",
    expr: "metallb_event_loop_lag_seconds > 1",
    for: "5m",
    summary: `The main thread of ${where} is delayed`,
    description:
      "By {{ $value | humanizeDuration }}. The node may be short of CPU; otherwise please report it as a bug.",
  },
];

/** All alerts, in the groups in which Prometheus evaluates them. */
export const alertGroups: Readonly<Record<string, readonly Alert[]>> = {
  "metallb.rules": metallbs,
  "metallb.allocation": allocation,
  "metallb.announcement": announcement,
  "metallb.sessions": sessions,
  "metallb.health": health,
};
