import { expect, test } from "bun:test";
import fc from "fast-check";
import { type Gauge, Histogram as Reference, Registry } from "prom-client";
import { Histogram } from "./histogram.ts";
import { renderOpenMetrics } from "./openmetrics.ts";

const buckets = [0.005, 0.25, 1, 10];
const observation = fc.record({
  value: fc.oneof(fc.constantFrom(0, ...buckets), fc.double({ min: 0, max: 20, noNaN: true })),
  verb: fc.constantFrom("GET", "PATCH"),
  code: fc.constantFrom("200", "error"),
});

test.each([true, false])(
  "a histogram gives the same text as prom-client's; labels: %p",
  async (hasLabels) => {
    const labelNames = hasLabels ? ["verb", "code"] : [];
    await fc.assert(
      fc.asyncProperty(fc.array(observation), async (observations) => {
        const [ours, theirs] = [new Registry(), new Registry()];
        const histogram = new Histogram("call_seconds", "Calls", buckets, labelNames);
        ours.registerMetric(histogram as unknown as Gauge);
        const config = { name: "call_seconds", help: "Calls", buckets, labelNames };
        const reference = new Reference({ ...config, registers: [theirs] });
        for (const { value, verb, code } of observations) {
          const labels = hasLabels ? { verb, code } : {};
          histogram.observe(value, labels as Record<string, string>);
          reference.observe(labels, value);
        }
        expect(await ours.metrics()).toBe(await theirs.metrics());
        expect(await renderOpenMetrics(ours)).toBe(await renderOpenMetrics(theirs));
      }),
    );
  },
);
