import { type Alert, alertGroups, annotationsOf, usualNamespace } from "../monitoring/mod.ts";
import { madeFrom } from "./template.ts";

/** MetalLB's alerts by their keys in prometheus.prometheusRule; the others share one switch. */
const keys: Record<string, string> = {
  MetalLBStaleConfig: "staleConfig",
  MetalLBConfigNotLoaded: "configNotLoaded",
  MetalLBAddressPoolExhausted: "addressPoolExhausted",
  MetalLBBGPSessionDown: "bgpSessionDown",
};

/** The values set the thresholds; this alert is the template for each. */
const usage = /^MetalLBAddressPoolUsage(\d+)Percent$/;

/** The alerts of tools/monitoring with the options of MetalLB's chart. */
export function alertTemplate(): string {
  const groups = Object.entries(alertGroups).map(([name, alerts]) => [
    `    - name: ${name}`,
    "      rules:",
    ...withOneUsage(alerts).map(alertText),
    ...(alerts.some(({ name }) => name in keys) ? [extra] : []),
  ]);
  return [
    madeFrom("tools/monitoring/alerts.ts").trimEnd(),
    head,
    ...groups.flat(),
    "{{- end }}\n{{- end }}\n",
  ].join("\n");
}

const head = `{{- with .Values.prometheus.prometheusRule }}
{{- if .enabled }}
{{- $manual := .manualUrl | default "docs" | trimSuffix "/" }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "metallb.fullname" $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "metallb.labels" $ | nindent 4 }}
    {{- with .additionalLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  groups:`;

const extra = `        {{- with .extraAlerts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}`;

function withOneUsage(alerts: readonly Alert[]): Alert[] {
  const first = alerts.find(({ name }) => usage.test(name));
  return alerts.filter((alert) => alert === first || !usage.test(alert.name));
}

function alertText(alert: Alert): string {
  const percent = usage.exec(alert.name)?.[1];
  if (percent) return usageText(alert, percent);
  const key = keys[alert.name];
  if (!key) {
    const severity = { ...alert, labels: `severity: ${alert.severity}` };
    const wanted = `and .moreAlerts.enabled (not (has "${alert.name}" .moreAlerts.except))`;
    return `        {{- if ${wanted} }}\n${rule(severity)}\n        {{- end }}`;
  }
  const expr = alert.expr.replace(/metallb_allocator_\w+/g, `$&{{ include "metallb.pools" .${key} }}`);
  const labels = `{{- toYaml .${key}.labels | nindent 12 }}`;
  return `        {{- if .${key}.enabled }}\n${rule({ ...alert, expr, labels })}\n        {{- end }}`;
}

function usageText(alert: Alert, percent: string): string {
  const step = (text: string) => text.replaceAll(percent, "{{ .percent | int }}");
  const expr = step(alert.expr).replace(/metallb_allocator_\w+/g, '$&{{ include "metallb.pools" $usage }}');
  const texts = rule({
    ...alert,
    name: step(alert.name),
    expr,
    labels: "{{- toYaml .labels | nindent 12 }}",
  });
  return [
    "        {{- if .addressPoolUsage.enabled }}",
    "        {{- $usage := .addressPoolUsage }}",
    "        {{- range .addressPoolUsage.thresholds }}",
    // Helm does not change text outside its brackets, so the quoted text ends before the number and starts again after
    // it.
    texts.replace(`than ${percent} %`, "than ` }}{{ .percent | int }}{{ ` %"),
    "        {{- end }}",
    "        {{- end }}",
  ].join("\n");
}

function rule(alert: Omit<Alert, "severity"> & { labels: string }) {
  const { name, expr, for: duration, labels, page } = alert;
  const { summary, description } = annotationsOf(alert);
  const inRelease = verbatim(description).replaceAll(usualNamespace, "` }}{{ $.Release.Namespace }}{{ `");
  return [
    `        - alert: ${name}`,
    // A query may contain characters that are special in YAML.
    "          expr: >-",
    `            ${expr}`,
    ...(duration ? [`          for: ${duration}`] : []),
    "          labels:",
    `            ${labels}`,
    "          annotations:",
    `            summary: ${verbatim(summary)}`,
    `            description: ${inRelease}`,
    `            runbook_url: {{ printf "%s/${page}" $manual | quote }}`,
  ].join("\n");
}

/** Prometheus uses the same brackets as Helm, which must print them unchanged. */
function verbatim(text: string): string {
  if (text.includes("`")) throw new Error(`An alert's text holds a backquote: ${text}`);
  return `{{ \`${JSON.stringify(text)}\` }}`;
}
