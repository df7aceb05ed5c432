import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { type Alert, alertGroups, annotationsOf, usualNamespace } from "./alerts.ts";
import { dashboard } from "./dashboard.ts";
import { koreanAlerts, koreanDashboard } from "./korean.ts";

const origin = '# Generated from tools/monitoring/alerts.ts: change that file and run "bun run rendered".\n';
const yaml = (value: object) => origin + stringify(value, { lineWidth: 0 });

const json = (value: object) => `${JSON.stringify(value, undefined, 2)}\n`;

/** The files of `k8s/monitoring/rendered`, by name. */
export function monitoringFiles(): Record<string, string> {
  return {
    "alerts.yaml": yaml(ruleFile()),
    "alerts.ko.yaml": yaml(ruleFile("ko")),
    "prometheus-rule.yaml": yaml(prometheusRule()),
    "dashboard.json": json(dashboard()),
    "dashboard.ko.json": json(dashboard(koreanDashboard)),
  };
}

function rule(alert: Alert, language: "en" | "ko") {
  const { name, severity, expr, for: duration } = alert;
  return {
    alert: name,
    expr,
    ...(duration && { for: duration }),
    // The Prometheus Operator lets an AlertmanagerConfig match only the alerts that have its own namespace.
    labels: { severity, namespace: usualNamespace },
    annotations: annotationsOf({ ...alert, ...(language === "ko" && koreanAlerts[name]) }, language),
  };
}

/** A rule file for Prometheus. */
function ruleFile(language: "en" | "ko" = "en") {
  return {
    groups: Object.entries(alertGroups).map(([name, alerts]) => ({
      name,
      rules: alerts.map((alert) => rule(alert, language)),
    })),
  };
}

/** The same rules for the Prometheus operator. */
function prometheusRule() {
  return {
    apiVersion: "monitoring.coreos.com/v1",
    kind: "PrometheusRule",
    metadata: { name: "metallb", namespace: "metallb-system", labels: { app: "metallb" } },
    spec: ruleFile(),
  };
}

if (import.meta.main) {
  for (const [name, text] of Object.entries(monitoringFiles()))
    writeFileSync(join(import.meta.dir, "../../k8s/monitoring/rendered", name), text);
}
