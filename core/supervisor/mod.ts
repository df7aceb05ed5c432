/**
 * The supervisor of optional features, which the speaker, its worker thread and the controller share. An exception stops the
 * feature that threw it, and the rest of the process goes on.
 *
 * ```ts
 * const supervisor = new Supervisor(now, (change) => console.log(logLineOf(change)));
 * const egress = supervisor.supervise({ name: "egress", start: () => new Egress() });
 * const source = egress.call((running) => running.sourceOf(pod)) ?? fallback;
 * supervisor.tick(supervisor.nextDeadline()); // starts the features whose pause is over
 * ```
 */
export { CpuMeter, type Meter, noMeter } from "./cpu_meter.ts";
export { type SlowFeature, SlowFeatures } from "./slow_features.ts";
export {
  type FeatureChange,
  logLineOf,
  type OptionalFeature,
  type StoppedFeature,
  type Supervised,
  Supervisor,
} from "./supervisor.ts";
