import { afterAll, describe, expect, test } from "bun:test";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { alertCases } from "./alert_cases.ts";
import { koreanAlerts, koreanDashboard } from "./korean.ts";
import { alertGroups, annotationsOf, dashboard, monitoringFiles, panelRows } from "./mod.ts";

const alerts = Object.values(alertGroups).flat();
const rendered = join(import.meta.dir, "../../k8s/monitoring/rendered");
const promtool = Bun.which("promtool");
const folder = mkdtempSync(join(tmpdir(), "mlbt-monitoring-"));
afterAll(() => rmSync(folder, { recursive: true }));

test.each(Object.entries(monitoringFiles()))("%s matches the tables", async (name, text) => {
  expect(await Bun.file(join(rendered, name)).text()).toBe(text);
});

test("every alert has a unique name and a test case", () => {
  const names = alerts.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  expect([...new Set(alertCases.map(({ alert }) => alert))]).toEqual(names);
});

test("every text for users has a Korean translation", () => {
  const letters = /[가-힣]/;
  const untranslated = alerts.filter(({ name, summary, description }) => {
    const { [name]: translated } = koreanAlerts;
    const values = (text = "") => (text.match(/\{\{.*?\}\}/g) ?? []).sort().join();
    return (
      !letters.test(`${translated?.summary}`) ||
      !letters.test(`${translated?.description}`) ||
      values(translated?.summary) !== values(summary) ||
      values(translated?.description) !== values(description)
    );
  });
  expect(untranslated.map(({ name }) => name)).toEqual([]);
  expect(Object.keys(koreanAlerts)).toEqual(alerts.map(({ name }) => name));

  const panels = Object.values(panelRows).flat();
  const used = [
    ...Object.keys(panelRows),
    ...panels.flatMap(({ title, description, columns = {}, states = [] }) => [
      ...states.map(({ text }) => text),
      title,
      description ?? title,
      ...Object.values(columns),
    ]),
    ...panels
      .flatMap(({ queries }) => queries.map(({ legend }) => legend ?? ""))
      .filter((text) => /^[a-z ]+$/.test(text)),
  ];
  expect([...new Set(used)].filter((text) => !(text in koreanDashboard))).toEqual([]);
  expect(Object.keys(koreanDashboard).filter((text) => !used.includes(text))).toEqual([]);
});

test.each(["monitoring.md", "ko/monitoring.md"])(
  "docs/%s names every alert with its severity",
  async (name) => {
    const text = await Bun.file(join(import.meta.dir, "..", "..", "docs", name)).text();
    const rows = alerts.map(({ name, severity }) => ({
      name,
      isThere: new RegExp(`^\\| [^|]*\\b${name}\\b[^|]*\\| ${severity} \\|`, "m").test(text),
    }));
    expect(rows.filter(({ isThere }) => !isThere)).toEqual([]);
  },
);

const amtool = Bun.which("amtool");
test.skipIf(amtool === null)(
  "Alertmanager routes every alert to a receiver in the namespace of metallb-ts",
  async () => {
    // The Prometheus Operator makes such a route of each AlertmanagerConfig.
    const route = {
      receiver: "nobody",
      routes: [{ receiver: "admin", matchers: ['namespace="metallb-system"'] }],
    };
    const file = join(folder, "alertmanager.json");
    await Bun.write(file, JSON.stringify({ route, receivers: [{ name: "nobody" }, { name: "admin" }] }));
    const { groups } = Bun.YAML.parse(await Bun.file(join(rendered, "alerts.yaml")).text());
    const receivers = groups
      .flatMap(({ rules }) => rules)
      .map(({ alert, labels }) => {
        const pairs = Object.entries({ alertname: alert, ...labels }).map((pair) => pair.join("="));
        const line = [amtool, "config", "routes", "test", `--config.file=${file}`, ...pairs];
        return Bun.spawnSync(line).stdout.toString().trim();
      });
    expect(receivers).toEqual(alerts.map(() => "admin"));
  },
);

describe.skipIf(promtool === null)(`alerts${promtool ? "" : " (needs promtool)"}`, () => {
  /** Runs promtool's unit tests and returns the failures. */
  async function runPromtool(file: string, tests: object[]): Promise<string> {
    const path = join(folder, file);
    const rules = join(rendered, "alerts.yaml");
    await Bun.write(path, JSON.stringify({ rule_files: [rules], evaluation_interval: "1m", tests }));
    const { exitCode, stdout, stderr } = Bun.spawnSync([promtool ?? "", "test", "rules", path]);
    return exitCode === 0 ? "" : `${stdout}${stderr}`;
  }

  const firingOf = (alert: string) => `ALERTS{alertname="${alert}",alertstate="firing"}`;
  const inputs = (series: Readonly<Record<string, string>>) =>
    Object.entries(series).map(([name, values]) => ({ series: name, values }));

  test.each(["alerts.yaml", "alerts.ko.yaml"])("promtool accepts %s", (file) => {
    const line = [promtool ?? "", "check", "rules", "--lint-fatal", join(rendered, file)];
    const { exitCode, stdout } = Bun.spawnSync(line);
    expect([exitCode, stdout.toString()]).toEqual([
      0,
      expect.stringContaining(`${alerts.length} rules found`),
    ]);
  });

  test("each fires when it should, with its labels, and not just below its threshold", async () => {
    const tests = alertCases.flatMap(({ alert, at, firing, labels, quiet }) => {
      const { severity } = alerts.find(({ name }) => name === alert) ?? { severity: "" };
      const named = {
        alertname: alert,
        alertstate: "firing",
        severity,
        ...labels,
        namespace: "metallb-system",
      };
      const text = Object.entries(named).map(([name, value]) => `${name}="${value}"`);
      const query = { expr: firingOf(alert), eval_time: at };
      return [
        {
          interval: "1m",
          input_series: inputs(firing),
          promql_expr_test: [{ ...query, exp_samples: [{ labels: `ALERTS{${text.join(",")}}`, value: 1 }] }],
        },
        { interval: "1m", input_series: inputs(quiet), promql_expr_test: [{ ...query, exp_samples: [] }] },
      ];
    });
    expect(await runPromtool("cases.json", tests)).toBe("");
  }, 180_000);

  test("the alert of a full link names the address and its rate", async () => {
    const labels = { node: "n1", interface: "eth0", ip: "192.0.2.9", service: "shop/web" };
    const series = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
    const alert = {
      exp_labels: { ...labels, severity: "warning", namespace: "metallb-system" },
      exp_annotations: {
        ...annotationsOf(alerts.find(({ name }) => name === "MetalLBLinkFull")),
        summary: "eth0 of n1 loses packets while 192.0.2.9 (shop/web) carries 94Mbit/s",
      },
    };
    const wrong = await runPromtool("full_link.json", [
      {
        interval: "1m",
        input_series: inputs({
          [`metallb_controller_full_link_address_bits_per_second{${series}}`]: "94000000x10",
        }),
        alert_rule_test: [{ alertname: "MetalLBLinkFull", eval_time: "5m", exp_alerts: [alert] }],
      },
    ]);
    expect(wrong).toBe("");
  });

  test("the text describes the problem with the actual values", async () => {
    const wrong = await runPromtool("words.json", [
      {
        interval: "1m",
        input_series: inputs({
          'metallb_allocator_addresses_in_use_total{pool="a"}': "80x20",
          'metallb_allocator_addresses_total{pool="a"}': "100x20",
        }),
        alert_rule_test: [
          {
            alertname: "MetalLBAddressPoolUsage75Percent",
            eval_time: "5m",
            exp_alerts: [
              {
                exp_labels: { pool: "a", severity: "warning", namespace: "metallb-system" },
                exp_annotations: {
                  summary: "Pool a is more than 75 % full",
                  description:
                    "80 % of its addresses are in use. Add a range or another pool. Run this first: metallb status --namespace metallb-system",
                  runbook_url: "docs/problems.md#pool.nearly-full",
                },
              },
            ],
          },
        ],
      },
    ]);
    expect(wrong).toBe("");
  });
});

describe("the dashboard", () => {
  const drawn = dashboard().panels as {
    id: number;
    type: string;
    gridPos: Record<"x" | "y" | "w" | "h", number>;
  }[];

  test("has every panel, with unique ids and without overlaps", () => {
    const rows = Object.entries(panelRows);
    expect(drawn).toHaveLength(rows.length + rows.flatMap(([, panels]) => panels).length);
    expect(new Set(drawn.map(({ id }) => id)).size).toBe(drawn.length);
    const cells = new Set<string>();
    for (const { gridPos } of drawn) {
      const { x, y, w, h } = gridPos;
      expect(x + w).toBeLessThanOrEqual(24);
      for (let column = x; column < x + w; column++) {
        for (let line = y; line < y + h; line++) {
          expect(cells.has(`${column},${line}`)).toBeFalse();
          cells.add(`${column},${line}`);
        }
      }
    }
  });

  test("has valid PromQL for promtool", async () => {
    if (!promtool) return;
    const queries = Object.values(panelRows).flatMap((panels) => panels.flatMap((panel) => panel.queries));
    const rules = queries.map(({ expr }, index) => ({
      record: `panel:${index}`,
      expr: expr.replaceAll("$__rate_interval", "5m"),
    }));
    const path = join(folder, "panels.json");
    await Bun.write(path, JSON.stringify({ groups: [{ name: "panels", rules }] }));
    const { exitCode, stderr } = Bun.spawnSync([promtool, "check", "rules", path]);
    expect([exitCode, stderr.toString()]).toEqual([0, ""]);
  });
});
