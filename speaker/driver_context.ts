/*
 * What the optional drivers of the speaker are given (drivers.ts). A driver that fails is created again, so one run of
 * a driver lasts from its creation until its failure or the speaker's shutdown.
 */
import type { Layer2Address } from "#core/l2/announcement/mod.ts";
import type { ProxyCheck, Speaker, SpeakerEvent } from "#core/speaker/mod.ts";
import type { FeatureScope } from "#io/mod.ts";
import type { ServiceL2StatusView, StoredObject } from "#k8s/mod.ts";
import type { BgpSpeaker } from "./bgp/mod.ts";
import type { Connection, SpeakerDependencies } from "./connection.ts";
import type { Incumbents } from "./layer2/mod.ts";
import type { Rollout } from "./rollout_gate.ts";
import type { StartupFiles } from "./startup_files.ts";

/** The objects that outlive the runs of the drivers. */
export interface Essentials {
  readonly speaker: Speaker;
  readonly bgp: BgpSpeaker;
  readonly incumbents: Incumbents<ServiceL2StatusView & StoredObject>;
  readonly rollout: Rollout;
  readonly memory: DriverMemory;
  readonly openKernel: SpeakerDependencies["openKernel"];
  send(event: SpeakerEvent): void;
}

/** What one run of a driver gets. Its clock and its `send` do nothing after the run has ended. */
export interface DriverContext extends Essentials {
  /** The connection's signal aborts when the driver fails, or as soon as the speaker begins to shut down. */
  readonly connection: Connection;
  /** The scope's signal aborts when the driver fails, or when the speaker's shutdown is complete. */
  readonly scope: FeatureScope;
}

/** Remembers what a restarted driver needs from its earlier runs, such as the commands that no part in core would repeat. */
export class DriverMemory {
  /** Resolves when the kernel's last failed driver has finished its transactions. */
  kernelStopped: Promise<unknown> | undefined;
  startupFiles: StartupFiles | undefined;
  proxyChecks: readonly ProxyCheck[] = [];
  /** The first decision has been made, so status objects that it did not confirm are outdated. */
  areStatusesComplete = false;
  readonly layer2Addresses = new Map<string, readonly Layer2Address[]>();
  readonly bgpPeers = new Map<string, readonly string[]>();

  setLayer2Addresses(service: string, addresses: readonly Layer2Address[]): void {
    if (addresses.length > 0) this.layer2Addresses.set(service, addresses);
    else this.layer2Addresses.delete(service);
  }

  setBgpPeers(service: string, peers: readonly string[]): void {
    if (peers.length > 0) this.bgpPeers.set(service, peers);
    else this.bgpPeers.delete(service);
  }
}
