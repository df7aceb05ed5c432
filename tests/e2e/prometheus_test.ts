import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse, parseAllDocuments, stringify } from "yaml";
import { alertGroups, panelRows } from "#tools/monitoring/mod.ts";
import { valuesBlocks } from "../helm/documented.ts";
import { eventually } from "../support/eventually.ts";
import { must } from "../support/run.ts";
import { type SharedProcess, spawnShared } from "../support/shared_process.ts";
import { missing, TestCluster } from "./support/cluster.ts";
import { bgp, bgpService, demo, firstPool, l2Advertisement } from "./support/manifests.ts";
import { leaderOf } from "./support/observe.ts";

const lacking = missing("prometheus", "promtool", "bird");

describe.skipIf(lacking !== undefined)(`a real Prometheus${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  const servers: SharedProcess[] = [];
  let config: string;
  let data: string;
  let url: string;

  beforeAll(async () => {
    cluster = await TestCluster.start();
    await cluster.apply([firstPool, l2Advertisement, demo, bgp, bgpService].join("---"));
    data = mkdtempSync(join(tmpdir(), "mlbt-prometheus-"));
    config = asByTheOperator(readFileSync(join(cluster.stateDirectory, "prometheus.yml"), "utf8"));
    url = await startPrometheus("plain", config);
    await eventually("the address is announced", () => leaderOf(cluster, "192.168.1.240"));
    const isScraped = async () =>
      (await query("up == 1")).length === 4 &&
      (await query("sum(metallb_allocator_addresses_in_use_total) == 2")).length > 0;
    await eventually("every target is scraped, and both addresses are counted", isScraped, 60_000, 500);
  }, 150_000);

  afterAll(async () => {
    for (const server of servers) server.kill("SIGKILL");
    await Promise.all(servers.map(({ exited }) => exited));
    await cluster?.stop();
    if (data) rmSync(data, { recursive: true, force: true });
  });

  test("scrapes the controller and every speaker", async () => {
    expect((await query("up")).map(({ value }) => value[1])).toEqual(["1", "1", "1", "1"]);
  });

  test.each([
    ['metallb_allocator_addresses_in_use_total{pool="first-pool"}', 1, "1"],
    ['metallb_allocator_addresses_total{pool="first-pool"}', 1, "11"],
    ['metallb_speaker_announced{protocol="layer2",ip="192.168.1.240"}', 1, "1"],
    ['metallb_speaker_announced{protocol="bgp"}', 3, "1"],
    ["metallb_bgp_session_up == 1", 3, "1"],
    ["metallb_k8s_client_config_loaded_bool", 4, "1"],
    ['metallb_allocator_ip_addresses_in_use_total{namespace="default",service="metallb-demo"}', 1, "1"],
    ["process_open_fds > bool 10", 4, "1"],
  ])(
    "%s answers",
    async (expression, series, value) => {
      const rows = await eventually(
        `${series} series of ${expression}`,
        async () => {
          const found = await query(expression);
          return found.length === series && found.every((row) => row.value[1] === value) && found;
        },
        30_000,
        500,
      );
      expect(rows.map((row) => row.value[1])).toEqual(new Array(series).fill(value));
    },
    60_000,
  );

  test("the guide's query gives the used share of the pool in percent", async () => {
    const [row] = await query(
      '(metallb_allocator_addresses_in_use_total{pool="first-pool"} / metallb_allocator_addresses_total{pool="first-pool"}) * 100',
    );
    expect(Number(row?.value[1])).toBeCloseTo(100 / 11, 6);
  });

  test("ARP requests and answers are counted under both metric names", async () => {
    await cluster.exec("client", ["arping", "-c", "2", "-i", "eth0", "192.168.1.240"]);
    for (const name of ["requests_received", "responses_sent", "gratuitous_sent"]) {
      for (const spelling of [`metallb_layer2_${name}`, `metallb_layer2_${name}_total`]) {
        const [row] = await eventually(
          `${spelling} counts`,
          async () => {
            const rows = await query(`sum(${spelling}{ip="192.168.1.240"}) > 0`);
            return rows.length === 1 && rows;
          },
          30_000,
          500,
        );
        expect(Number(row?.value[1])).toBeGreaterThan(0);
      }
    }
  }, 60_000);

  test("promtool finds no problem in the metrics", async () => {
    for (const part of ["controller", "speaker-node1"]) {
      const socket = join(cluster.stateDirectory, "sockets", `${part}.sock`);
      const text = await must(["curl", "-sS", "--unix-socket", socket, "http://metallb/metrics"]);
      // Names from MetalLB break two of the linter's rules; parsing must not fail.
      const { exitCode, stderr } = Bun.spawnSync(["promtool", "check", "metrics"], {
        stdin: Buffer.from(text),
      });
      expect(stderr.toString()).not.toContain("error while linting");
      expect([0, 3]).toContain(exitCode);
    }
  });

  test("every metric that alerts and dashboard use is served", async () => {
    const asked = new Set(
      expressions().flatMap((expression) => expression.match(/\b(?:metallb|process)_\w+/g) ?? []),
    );
    const served = new Set<string>();
    for (const part of ["controller", "speaker-node1"]) {
      const socket = join(cluster.stateDirectory, "sockets", `${part}.sock`);
      const text = await must(["curl", "-sS", "--unix-socket", socket, "http://metallb/metrics"]);
      for (const [, name = "", type] of text.matchAll(/^# TYPE (\w+) (\w+)$/gm)) {
        served.add(name);
        if (type !== "histogram") continue;
        for (const suffix of ["bucket", "sum", "count"]) served.add(`${name}_${suffix}`);
      }
    }
    expect(asked.size).toBeGreaterThan(20);
    expect([...asked].filter((name) => !served.has(name))).toEqual([]);
  });

  test("Prometheus evaluates every rule, and no alert fires without a cause", async () => {
    for (const expression of expressions()) await query(expression.replaceAll("$__rate_interval", "1m"));
    let on: string[] = [];
    const isQuiet = async () => {
      on = [];
      for (const { name, expr } of Object.values(alertGroups).flat()) {
        if ((await query(expr)).length > 0) on.push(name);
      }
      return on.length === 0;
    };
    // A condition may hold for a moment; most alerts have a "for" because of that.
    await eventually("no alert's condition holds", isQuiet, 30_000, 1_000).catch(() => {});
    expect(on).toEqual([]);
  }, 60_000);

  test("the dashboard counts addresses by the namespaces of the Services", async () => {
    const panel = Object.values(panelRows)
      .flat()
      .find(({ title }) => title === "Addresses by namespace");
    const rows = await query(panel?.queries[0]?.expr ?? "");
    expect(rows.map(({ metric, value }) => [metric, value[1]])).toEqual([[{ namespace: "default" }, "2"]]);
  });

  test("the manual's relabelling gives only the BGP and BFD metrics the names of frr-k8s", async () => {
    const rules = valuesBlocks("docs/monitoring.md")
      .flatMap(({ prometheus }) => prometheus?.podMonitor?.metricRelabelings ?? [])
      .map(({ sourceLabels, targetLabel, ...rest }) => ({
        ...rest,
        source_labels: sourceLabels,
        target_label: targetLabel,
      }));
    const changed = parse(config);
    for (const job of changed.scrape_configs) job.metric_relabel_configs = rules;
    const relabelled = await startPrometheus("relabelled", JSON.stringify(changed));
    const count = async (expression: string) => (await query(expression, relabelled)).length;
    const isScraped = async () => (await count("frrk8s_bgp_session_up == 1").catch(() => 0)) === 3;
    await eventually("every session has the old name", isScraped, 60_000, 500);
    expect(await count('{__name__=~"metallb_(bgp|bfd)_.+"}')).toBe(0);
    expect(await count('{__name__=~"frrk8s_.+", __name__!~"frrk8s_(bgp|bfd)_.+"}')).toBe(0);
  }, 90_000);

  /** Starts a Prometheus with this configuration, and returns its URL. */
  async function startPrometheus(name: string, text: string): Promise<string> {
    const file = join(data, `${name}.yml`);
    writeFileSync(file, text);
    await must(["promtool", "check", "config", file]);
    const address = `127.0.0.1:${await freePort()}`;
    const flags = [
      `--config.file=${file}`,
      `--storage.tsdb.path=${join(data, name)}`,
      `--web.listen-address=${address}`,
    ];
    servers.push(spawnShared(["prometheus", ...flags], { stdout: "ignore", stderr: "ignore" }));
    return `http://${address}`;
  }

  /** The queries of alerts and dashboard. */
  function expressions(): string[] {
    const panels = Object.values(panelRows).flat();
    const alerts = Object.values(alertGroups).flat();
    return [...alerts, ...panels.flatMap((panel) => panel.queries)].map(({ expr }) => expr);
  }

  async function query(
    expression: string,
    server = url,
  ): Promise<{ metric: Record<string, string>; value: [number, string] }[]> {
    const response = await fetch(`${server}/api/v1/query?query=${encodeURIComponent(expression)}`);
    const body = (await response.json()) as { status: string; data?: { result: never[] }; error?: string };
    if (body.status !== "success") throw new Error(`${expression}: ${body.error}`);
    return body.data?.result ?? [];
  }
});

/**
 * The sandbox's configuration with the labels that the Prometheus operator gives the targets of our ServiceMonitors, and
 * with its translation of their `honorLabels`.
 */
function asByTheOperator(text: string): string {
  interface Job {
    job_name: string;
    honor_labels?: boolean;
    static_configs: { targets: string[]; labels?: Record<string, string> }[];
  }
  const file = join(import.meta.dir, "../../k8s/manifests/rendered/metallb-native-prometheus-secure.yaml");
  const monitors = parseAllDocuments(readFileSync(file, "utf8"))
    .map((document) => document.toJS())
    .filter(({ kind }) => kind === "ServiceMonitor");
  const config = parse(text) as { scrape_configs: Job[] };
  for (const job of config.scrape_configs) {
    const monitor = monitors.find(({ metadata }) => metadata.labels.component === job.job_name);
    const [endpoint] = monitor.spec.endpoints;
    job.honor_labels = endpoint.honorLabels === true;
    for (const target of job.static_configs) {
      const service = `${job.job_name}-monitor-service`;
      target.labels = {
        ...{ namespace: "metallb-system", service, job: service, endpoint: endpoint.port },
        ...{ container: job.job_name, pod: `${job.job_name}-${target.labels?.instance ?? "0"}` },
      };
    }
  }
  return stringify(config);
}

function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", reject);
    server.listen(0, "127.0.0.1", () => {
      const address = server.address();
      server.close(() => resolve(typeof address === "object" && address ? address.port : 0));
    });
  });
}
