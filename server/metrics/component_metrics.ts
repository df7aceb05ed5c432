import { X509Certificate } from "node:crypto";
import { Counter, Gauge, Histogram, Registry } from "prom-client";
import type { WallMs } from "#core/time/mod.ts";
import { watchEventLoop } from "./event_loop.ts";
import { addProcessGauges } from "./process_metrics.ts";

/**
 * The metrics that controller and speaker share, and helpers for their own. Most series are read from the live state at
 * each scrape, so a series disappears together with its object.
 */
export class ComponentMetrics {
  readonly registry = new Registry();
  readonly updates = this.counter("metallb_k8s_client_updates_total", "Changes received from the API server");
  readonly updateErrors = this.counter(
    "metallb_k8s_client_update_errors_total",
    "Changes from the API server that failed to process, and writes that failed",
  );
  readonly configLoaded = this.gauge(
    "metallb_k8s_client_config_loaded_bool",
    "1 once a configuration was loaded",
  );
  readonly configStale = this.gauge(
    "metallb_k8s_client_config_stale_bool",
    "1 while an object of the configuration is rejected",
  );
  readonly apiDuration = this.histogram(
    "metallb_k8s_client_api_duration_seconds",
    "Duration of calls to the Kubernetes API; of a watch, until it starts",
    [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    ["verb", "resource", "code"],
  );
  readonly #certificates = this.gauge(
    "metallb_tls_certificate_not_after_seconds",
    "Expiry of the certificate in use, Unix time",
    ["use"],
  );
  readonly stop: () => void;

  constructor(version: string) {
    this.configLoaded.set(0);
    this.configStale.set(0);
    this.#process(version);
    const lag = this.gauge(
      "metallb_event_loop_lag_seconds",
      "Longest delay of the main thread's event loop in 10 seconds",
    );
    this.stop = watchEventLoop((seconds) => lag.set(seconds));
  }

  /** Returns a function that records when the certificate (PEM) in use expires. */
  certificate(use: "console" | "metrics" | "webhooks"): (certPem: string) => void {
    return (certPem) =>
      this.#certificates.set({ use }, new X509Certificate(certPem).validToDate.getTime() / 1000);
  }

  /** Metrics about the connection to the API server. */
  watchContact(contact: {
    readonly cachedSince: WallMs | undefined;
    denials(): readonly { verb: string; resource: string }[];
  }): void {
    this.live(
      "metallb_k8s_client_cached_state_bool",
      "1 while there is no connection to the API server and cached state is used",
      [],
      (gauge) => gauge.set(contact.cachedSince === undefined ? 0 : 1),
    );
    this.live("metallb_k8s_client_forbidden", "1 for each missing right", ["verb", "resource"], (gauge) => {
      for (const { verb, resource } of contact.denials()) gauge.set({ verb, resource }, 1);
    });
  }

  /** Metrics about optional features. `failures` counts the exceptions of each feature, by its name. */
  watchFeatures(features: {
    readonly failures: ReadonlyMap<string, number>;
    stopped(): readonly { readonly feature: string }[];
  }): void {
    this.live(
      "metallb_feature_stopped",
      "1 while the optional feature is stopped because of a bug",
      ["feature"],
      (gauge) => {
        for (const feature of features.failures.keys()) gauge.set({ feature }, 0);
        for (const { feature } of features.stopped()) gauge.set({ feature }, 1);
      },
    );
    this.liveCounter(
      "metallb_feature_failures_total",
      "Exceptions that have stopped the optional feature",
      ["feature"],
      (counter) => {
        for (const [feature, count] of features.failures) counter.inc({ feature }, count);
      },
    );
  }

  protected gauge(name: string, help: string, labelNames: string[] = []): Gauge {
    return new Gauge({ name, help, labelNames, registers: [this.registry] });
  }

  protected counter(name: string, help: string, labelNames: string[] = []): Counter {
    return new Counter({ name, help, labelNames, registers: [this.registry] });
  }

  protected histogram(name: string, help: string, buckets: number[], labelNames: string[] = []): Histogram {
    return new Histogram({ name, help, buckets, labelNames, registers: [this.registry] });
  }

  /** A gauge that `fill` sets at each scrape. */
  protected live(name: string, help: string, labelNames: string[], fill: (gauge: Gauge) => void): void {
    fillForEachScrape(this.gauge(name, help, labelNames), fill);
  }

  /** A counter that `fill` sets at each scrape. */
  protected liveCounter(
    name: string,
    help: string,
    labelNames: string[],
    fill: (counter: Counter) => void,
  ): void {
    fillForEachScrape(this.counter(name, help, labelNames), fill);
  }

  #process(version: string): void {
    const build = this.gauge("metallb_build_info", "Always 1; the version is the label", [
      "version",
      "runtime",
    ]);
    build.set({ version, runtime: `bun ${Bun.version}` }, 1);
    addProcessGauges((name, help, read) => this.live(name, help, [], (gauge) => gauge.set(read())));
    this.liveCounter("process_cpu_seconds_total", "User and system CPU time", [], (counter) => {
      const { user, system } = process.cpuUsage();
      counter.inc((user + system) / 1e6);
    });
  }
}

/** Between two scrapes it is empty: the series of 10,000 Services take megabytes, and would be old garbage by the next one. */
function fillForEachScrape<Metric extends Gauge | Counter>(
  metric: Metric,
  fill: (metric: Metric) => void,
): void {
  const get = metric.get.bind(metric);
  metric.get = () => {
    metric.reset();
    fill(metric);
    return get().finally(() => metric.reset());
  };
}
