/** A panel of the dashboard; the dashboard is 24 wide. */
export interface Panel {
  readonly title: string;
  readonly type: "gauge" | "timeseries" | "bargauge" | "stat" | "piechart" | "table" | "state-timeline";
  readonly width: number;
  readonly description?: string;
  /** As Grafana names it. */
  readonly unit?: string;
  /** PromQL; a table joins its queries by their labels. */
  readonly queries: readonly { readonly expr: string; readonly legend?: string }[];
  /** Columns of a table in order: label or `Value`, and heading. */
  readonly columns?: Readonly<Record<string, string>>;
  /** The word and the colour that a timeline shows for each value, starting at 0. */
  readonly states?: readonly { readonly text: string; readonly color: string }[];
  /** Colours, each from its value on. */
  readonly steps?: readonly {
    readonly from: number | null;
    readonly color: "text" | "green" | "yellow" | "red";
  }[];
}

const inUse = "max by (pool) (metallb_allocator_addresses_in_use_total)";
const usable = "max by (pool) (metallb_allocator_addresses_total)";
const badAbove = (limit: number) =>
  [
    { from: null, color: "green" },
    { from: limit, color: "red" },
  ] as const;
const having = (health: string) =>
  `max by (service) (metallb_controller_service_health{health="${health}"} unless on (service) metallb_controller_service_phase)`;
const servicesThat = (health: string) => ({
  expr: `count(${having(health)}) or vector(0)`,
});
const counter = (name: string, by: string, legend: string) => ({
  expr: `sum by (${by}) (rate(${name}[$__rate_interval]))`,
  legend,
});

/** Rows of the dashboard by title. */
export const panelRows: Readonly<Record<string, readonly Panel[]>> = {
  "At a glance": [
    {
      title: "Services that answer",
      type: "stat",
      width: 8,
      queries: [servicesThat("answers")],
      steps: [
        { from: null, color: "text" },
        { from: 1, color: "green" },
      ],
    },
    {
      title: "Services announced, not checked",
      type: "stat",
      width: 8,
      queries: [servicesThat("announced")],
      steps: [{ from: null, color: "text" }],
    },
    { title: "Services down", type: "stat", width: 8, queries: [servicesThat("down")], steps: badAbove(1) },
    {
      title: "Pending Services",
      type: "stat",
      width: 4,
      queries: [{ expr: "max(metallb_controller_services_pending)" }],
      steps: badAbove(1),
    },
    {
      title: "Addresses in conflict",
      type: "stat",
      width: 4,
      queries: [{ expr: "sum(metallb_speaker_address_conflicts) or vector(0)" }],
      steps: badAbove(1),
    },
    {
      title: "BGP sessions up",
      type: "stat",
      width: 4,
      queries: [{ expr: "sum(metallb_bgp_session_up) or vector(0)" }],
    },
    {
      title: "BGP sessions down",
      type: "stat",
      width: 4,
      queries: [{ expr: "count(metallb_bgp_session_up == 0) or vector(0)" }],
      steps: badAbove(1),
    },
    {
      title: "Speakers online",
      type: "stat",
      width: 4,
      queries: [{ expr: 'max(metallb_controller_speakers{answers="true"})' }],
    },
    {
      title: "Rejected configuration",
      type: "stat",
      width: 4,
      queries: [{ expr: "sum(max by (kind) (metallb_controller_config_rejected)) or vector(0)" }],
      steps: badAbove(1),
    },
    {
      title: "Health of each Service",
      type: "state-timeline",
      width: 24,
      description: "A gap is a time without a scrape.",
      queries: [
        {
          expr: `0 * ${having("down")} or ${having("announced")} or 2 * ${having("answers")}`,
          legend: "{{service}}",
        },
      ],
      states: [
        { text: "down", color: "red" },
        { text: "not checked", color: "gray" },
        { text: "answers", color: "green" },
      ],
    },
  ],
  Addresses: [
    {
      title: "Pool usage",
      type: "gauge",
      width: 6,
      unit: "percent",
      queries: [{ expr: `${inUse} / ${usable} * 100`, legend: "{{pool}}" }],
      steps: [
        { from: null, color: "green" },
        { from: 75, color: "yellow" },
        { from: 95, color: "red" },
      ],
    },
    {
      title: "LoadBalancer usage",
      type: "piechart",
      width: 6,
      queries: [
        { expr: `sum(${inUse})`, legend: "in use" },
        { expr: `sum(${usable}) - sum(${inUse})`, legend: "free" },
      ],
    },
    {
      title: "Addresses in use, by pool",
      type: "bargauge",
      width: 6,
      queries: [{ expr: inUse, legend: "{{pool}}" }],
    },
    {
      title: "Addresses by namespace",
      type: "bargauge",
      width: 6,
      queries: [
        {
          expr: "sum by (namespace) (max by (namespace, service, pool) (metallb_allocator_ip_addresses_in_use_total))",
          legend: "{{namespace}}",
        },
      ],
    },
    {
      title: "Addresses in use over time",
      type: "timeseries",
      width: 12,
      queries: [{ expr: inUse, legend: "{{pool}}" }],
    },
    {
      title: "Failed allocations",
      type: "timeseries",
      width: 12,
      unit: "ops",
      queries: [counter("metallb_allocator_addresses_errors_total", "pool, reason", "{{pool}} {{reason}}")],
    },
    {
      title: "LoadBalancer list",
      type: "table",
      width: 16,
      description: "Announced addresses and their nodes.",
      queries: [{ expr: "max by (service, ip, protocol, node) (metallb_speaker_announced)" }],
      columns: { service: "Service", ip: "LoadBalancer", protocol: "Protocol", node: "Node" },
    },
    {
      title: "Allocated, not announced",
      type: "table",
      width: 8,
      description: "Services without a ready endpoint, an advertisement or an eligible node.",
      queries: [
        {
          expr: 'label_join(max by (namespace, service) (metallb_allocator_ip_addresses_in_use_total) > 0, "service", "/", "namespace", "service") unless on (service) metallb_speaker_announced unless on (service) metallb_controller_service_phase',
        },
      ],
      columns: { service: "Service", Value: "Addresses" },
    },
  ],
  "Layer 2": [
    {
      title: "ARP and NDP requests",
      type: "timeseries",
      width: 8,
      unit: "ops",
      queries: [counter("metallb_layer2_requests_received_total", "node", "{{node}}")],
    },
    {
      title: "ARP and NDP answers",
      type: "timeseries",
      width: 8,
      unit: "ops",
      queries: [counter("metallb_layer2_responses_sent_total", "node", "{{node}}")],
    },
    {
      title: "Gratuitous ARP and unsolicited NDP",
      type: "timeseries",
      width: 8,
      unit: "ops",
      queries: [counter("metallb_layer2_gratuitous_sent_total", "node", "{{node}}")],
    },
    {
      title: "Announced addresses, by node",
      type: "timeseries",
      width: 8,
      queries: [
        {
          expr: 'count by (node) (max by (node, ip) (metallb_speaker_announced{protocol="layer2"}))',
          legend: "{{node}}",
        },
      ],
    },
    {
      title: "Announcing node changes, by cause",
      type: "timeseries",
      width: 8,
      queries: [
        {
          expr: "sum by (cause) (increase(metallb_speaker_announcer_changes_total[$__rate_interval]))",
          legend: "{{cause}}",
        },
      ],
    },
    {
      title: "Failover time, 95th percentile",
      type: "timeseries",
      width: 8,
      unit: "s",
      queries: [
        {
          expr: "histogram_quantile(0.95, sum by (le) (increase(metallb_speaker_takeover_duration_seconds_bucket[1h])))",
          legend: "0.95",
        },
      ],
    },
  ],
  "BGP and BFD": [
    {
      title: "BGP sessions",
      type: "table",
      width: 8,
      queries: [{ expr: "metallb_bgp_session_up" }],
      columns: { instance: "Speaker", peer: "Peer", vrf: "VRF", Value: "Up" },
    },
    {
      title: "Announced prefixes",
      type: "timeseries",
      width: 8,
      queries: [{ expr: "metallb_bgp_announced_prefixes_total", legend: "{{instance}} {{peer}}" }],
    },
    {
      title: "UPDATE messages sent",
      type: "timeseries",
      width: 8,
      unit: "ops",
      queries: [counter("metallb_bgp_updates_total", "peer", "{{peer}}")],
    },
    {
      title: "BFD sessions up",
      type: "timeseries",
      width: 12,
      queries: [{ expr: "metallb_bfd_session_up", legend: "{{instance}} {{peer}}" }],
    },
    {
      title: "BFD session failures",
      type: "timeseries",
      width: 12,
      queries: [
        {
          expr: "sum by (peer) (increase(metallb_bfd_session_down_events[$__rate_interval]))",
          legend: "{{peer}}",
        },
      ],
    },
  ],
  "Traffic (with --net-admin)": [
    {
      title: "Received, by address",
      type: "timeseries",
      width: 8,
      unit: "Bps",
      queries: [counter("metallb_traffic_received_bytes_total", "ip", "{{ip}}")],
    },
    {
      title: "Sent, by address",
      type: "timeseries",
      width: 8,
      unit: "Bps",
      queries: [counter("metallb_traffic_sent_bytes_total", "ip", "{{ip}}")],
    },
    {
      title: "New connections, by address",
      type: "timeseries",
      width: 8,
      unit: "ops",
      queries: [counter("metallb_traffic_connections_total", "ip", "{{ip}}")],
    },
    {
      title: "Packets received, by node",
      type: "timeseries",
      width: 8,
      unit: "pps",
      queries: [counter("metallb_traffic_received_packets_total", "node", "{{node}}")],
    },
    {
      title: "Packets forwarded, by node",
      type: "timeseries",
      width: 8,
      unit: "pps",
      queries: [counter("metallb_traffic_passed_on_packets_total", "node", "{{node}}")],
    },
    {
      title: "Connections on drained nodes",
      type: "timeseries",
      width: 8,
      description: "At 0, rebooting the node breaks no layer 2 connection.",
      queries: [{ expr: "metallb_traffic_drained_connections", legend: "{{node}}" }],
    },
  ],
  Health: [
    {
      title: "Alive members, as each speaker sees them",
      type: "timeseries",
      width: 8,
      queries: [{ expr: 'metallb_speaker_members{state="alive"}', legend: "{{instance}}" }],
    },
    {
      title: "API calls, 95th percentile",
      type: "timeseries",
      width: 8,
      unit: "s",
      queries: [
        {
          expr: "histogram_quantile(0.95, sum by (le, verb) (rate(metallb_k8s_client_api_duration_seconds_bucket[$__rate_interval])))",
          legend: "{{verb}}",
        },
      ],
    },
    {
      title: "Reconcile time, 95th percentile",
      type: "timeseries",
      width: 8,
      unit: "s",
      queries: [
        {
          expr: "histogram_quantile(0.95, sum by (le) (rate(metallb_controller_reconcile_duration_seconds_bucket[$__rate_interval])))",
          legend: "0.95",
        },
      ],
    },
    {
      title: "No connection to the API server",
      type: "timeseries",
      width: 8,
      queries: [{ expr: "metallb_k8s_client_cached_state_bool", legend: "{{instance}}" }],
    },
    {
      title: "Main thread delay",
      type: "timeseries",
      width: 8,
      unit: "s",
      queries: [{ expr: "metallb_event_loop_lag_seconds", legend: "{{instance}}" }],
    },
    {
      title: "Memory",
      type: "timeseries",
      width: 8,
      unit: "bytes",
      queries: [
        {
          expr: "process_resident_memory_bytes * on (instance) group_left (version) metallb_build_info",
          legend: "{{instance}}",
        },
      ],
    },
  ],
};
