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
{{- $overrides := .overrides | default dict }}
{{- $common := dict "namespace" $.Release.Namespace }}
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
    const severity = { ...alert, labels: `(dict "severity" "${alert.severity}")` };
    const wanted = `and .moreAlerts.enabled (not (has "${alert.name}" .moreAlerts.except))`;
    return `        {{- if ${wanted} }}\n${rule(severity)}\n        {{- end }}`;
  }
  const expr = alert.expr.replace(/metallb_allocator_\w+/g, `$&{{ include "metallb.pools" .${key} }}`);
  const labels = `(.${key}.labels | default dict)`;
  return `        {{- if .${key}.enabled }}\n${rule({ ...alert, expr, labels })}\n        {{- end }}`;
}

function usageText(alert: Alert, percent: string): string {
  const step = (text: string) => text.replaceAll(percent, "{{ .percent | int }}");
  const expr = step(alert.expr).replace(/metallb_allocator_\w+/g, '$&{{ include "metallb.pools" $usage }}');
  const texts = rule({
    ...alert,
    name: step(alert.name),
    expr,
    labels: "(.labels | default dict)",
    key: '(printf "MetalLBAddressPoolUsage%dPercent" (.percent | int))',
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

/** `labels` and `key` are Helm expressions. The key finds the alert in the value `overrides`. */
function rule(alert: Omit<Alert, "severity"> & { labels: string; key?: string }) {
  const { name, expr, for: duration = "", labels, page, key = `"${name}"` } = alert;
  const { summary, description } = annotationsOf(alert);
  const inRelease = verbatim(description).replaceAll(usualNamespace, "` }}{{ $.Release.Namespace }}{{ `");
  return [
    `        - alert: ${name}`,
    // A query may contain characters that are special in YAML.
    "          expr: >-",
    `            ${expr}`,
    `          {{- with dig ${key} "for" "${duration}" $overrides }}`,
    "          for: {{ . }}",
    "          {{- end }}",
    "          labels:",
    `            {{- merge (pick (get $overrides ${key} | default dict) "severity") ${labels} $common | toYaml | nindent 12 }}`,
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
