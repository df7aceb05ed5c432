import { Deadline } from "#clock/mod.ts";
import type { KeptInKernel } from "#core/cluster/mod.ts";
import { type Config, type ConfigIssue, parseConfig } from "#core/config/mod.ts";
import type { SpeakerEvent } from "#core/speaker/mod.ts";
import {
  type ConfigKind,
  type ConfigObject,
  ConfigurationStateWriter,
  configKinds,
  configObjects,
  configResources,
  configurationResult,
  isDefined,
} from "#k8s/mod.ts";
import type { Connection } from "../connection.ts";
import { issuesOfNode, issuesOn, onConfigChange } from "./config_objects.ts";
import { HeldConfiguration } from "./held_configuration.ts";

/**
 * Parses the configuration objects for this node, and sends the result to the speaker's core. All changes in one turn
 * of the event loop are read together. Rejected objects are reported in the log, the metrics and the
 * ConfigurationState.
 */
export class SpeakerConfiguration {
  readonly #held: HeldConfiguration<ConfigKind, ConfigObject>;
  readonly #nextRead: Deadline;
  readonly #state: ConfigurationStateWriter;
  config: Config | undefined;
  /** The validation errors of the rejected objects that concern this node. */
  issues: readonly ConfigIssue[] = [];

  constructor(
    private readonly connection: Connection,
    private readonly send: (event: SpeakerEvent) => void,
  ) {
    const { options, client, signal, clock } = connection;
    this.#nextRead = new Deadline(clock, signal, () => this.#read());
    this.#held = new HeldConfiguration<ConfigKind, ConfigObject>("pools", {
      isDefined: (kind) => isDefined(client, configResources[kind], signal, clock),
      changed: () => this.#nextRead.within(0),
    });
    const component = { type: "speaker", node: options.nodeName } as const;
    this.#state = new ConfigurationStateWriter({ ...connection, component, podName: options.podName });
  }

  /** Call it when the caches are complete. The first configuration is sent before it returns. */
  start(): void {
    const { cluster, options } = this.connection;
    onConfigChange(cluster, options.nodeName, () => this.#nextRead.within(0));
    this.#read();
  }

  /** Adds to the ConfigurationState what the kernel keeps in safe mode. `kept` is undefined while safe mode is off. */
  reportSafeMode(kept: readonly KeptInKernel[] | undefined): void {
    this.#state.reportSafeMode(kept);
  }

  /** If an object is rejected, its previous version stays in force. */
  #read(): void {
    const { options, cluster, metrics, log } = this.connection;
    const { nodeName: node } = options;
    const { secrets } = cluster;
    const own = cluster.nodes.get(node);
    const objects = {
      ...this.#objects(),
      // Conflicts on other nodes do not matter here.
      ...(own && { nodes: [own] }),
      secrets: secrets.synced
        ? [...secrets.values()]
        : { unreadable: secrets.lastError ?? "they have not been listed yet" },
    };
    const { config, issues: all } = parseConfig(objects, this.config);
    const issues = [...issuesOn(node, cluster, all), ...(own ? issuesOfNode(own, config.peers) : [])];
    const haveIssuesChanged = !Bun.deepEquals(issues, this.issues);
    this.config = config;
    this.issues = issues;
    metrics.configLoaded.set(1);
    metrics.configStale.set(issues.length > 0 ? 1 : 0);
    if (issues.length > 0) metrics.updateErrors.inc();
    if (haveIssuesChanged) {
      this.connection.version.bump();
      for (const issue of issues) log.warn("configuration object rejected", { ...issue });
      if (issues.length === 0) log.info("every configuration object is in effect");
    }
    this.#state.report(configurationResult(cluster, issues, configKinds));
    this.send({ type: "config", config });
  }

  /** Returns the existing objects, and those that are remembered because their CustomResourceDefinition was deleted. */
  #objects(): ReturnType<typeof configObjects> {
    const { cluster, clock, log, metrics } = this.connection;
    const wasHolding = this.#held.isHolding;
    const objects = this.#held.take(configObjects(cluster), clock.steady());
    const { isHolding } = this.#held;
    metrics.configHeld.set(isHolding ? 1 : 0);
    if (isHolding && !wasHolding)
      log.error("all IPAddressPools vanished: what Services hold is announced by the last configuration");
    if (wasHolding && !isHolding) log.info("there are IPAddressPools again");
    this.#nextRead.set(this.#held.nextDeadline());
    return objects;
  }
}
