/**
 * OpenMetrics 1.0.0 text of a prom-client registry in which every series keeps the name it has in the Prometheus
 * format, so that a scraper stores the same series whichever format it asks for.
 *
 * In OpenMetrics a counter's samples end in `_total` and its family does not (section "Counter"). MetalLB has counters
 * without the suffix, and pairs with and without. Those families get the type `unknown`, whose samples have the family's
 * name.
 */
import type { Registry } from "prom-client";

type Metric = Awaited<ReturnType<Registry["getMetricsAsJSON"]>>[number];
/** Buckets, sums and counts have their own name, which prom-client's types lack. */
type Sample = Metric["values"][number] & { metricName?: string };

export async function renderOpenMetrics(registry: Registry): Promise<string> {
  const metrics = registry.getMetricsAsArray() as unknown as { name: string; get(): Promise<Metric> }[];
  const names = new Set(metrics.map((metric) => metric.name));
  const families: string[] = [];
  // One after the other, so that the samples of only one are in memory.
  for (const metric of metrics) families.push(familyText(await metric.get(), names));
  return [...families, "# EOF", ""].join("\n");
}

function familyText(metric: Metric, names: ReadonlySet<string>): string {
  const { family, type } = familyOf(metric, names);
  const lines = [`# TYPE ${family} ${type}`, `# HELP ${family} ${escapeText(metric.help)}`];
  for (const sample of metric.values as Sample[]) {
    lines.push(`${sample.metricName ?? metric.name}${labelSet(sample.labels)} ${valueText(sample.value)}`);
  }
  return lines.join("\n");
}

function familyOf(metric: Metric, names: ReadonlySet<string>): { family: string; type: string } {
  // prom-client's type is an enum, but the value is a string.
  const type = String(metric.type);
  if (type !== "counter") return { family: metric.name, type };
  const bare = metric.name.replace(/_total$/, "");
  const isPlainCounter = bare !== metric.name && !names.has(bare);
  return isPlainCounter ? { family: bare, type } : { family: metric.name, type: "unknown" };
}

function labelSet(labels: Sample["labels"]): string {
  let text = "";
  for (const name in labels) text += `${text ? "," : "{"}${name}="${escapeText(String(labels[name]))}"`;
  return text && `${text}}`;
}

function valueText(value: number): string {
  if (Math.abs(value) === Infinity) return value < 0 ? "-Inf" : "+Inf";
  return String(value);
}

const escaped = /[\\\n"]/;

function escapeText(text: string): string {
  if (!escaped.test(text)) return text;
  return text.replace(/\\/g, "\\\\").replace(/\n/g, "\\n").replace(/"/g, '\\"');
}
