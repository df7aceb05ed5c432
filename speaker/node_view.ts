import type { SpeakerFactsState, SpeakerState } from "#core/cluster/mod.ts";
import { decodeSpeakerFacts, type SpeakerFacts } from "#core/cluster/mod.ts";
import type { RingState as RingReport } from "#core/membership/ring/mod.ts";
import { formatPrefix } from "#core/net/mod.ts";
import { defaultGateways } from "#io/mod.ts";
import type { InterfaceState } from "./data_plane/mod.ts";
import type { Members } from "./members.ts";
import { membersView, ringView } from "./ring_view.ts";

/** A node cannot fail twice within this time, because it must send a heartbeat in between. */
const sameVerdictMs = 500;

/** The node and its part in the ring, as last reported by the data plane. */
export class NodeView {
  readonly #members: Members;
  /** UDP. */
  readonly #ringPort: number;
  #interfaces: readonly InterfaceState[] = [];
  #gateways: string[] = [];
  #ring: RingReport | undefined;
  #facts: SpeakerFacts | undefined;

  constructor(members: Members, ringPort: number) {
    this.#members = members;
    this.#ringPort = ringPort;
  }

  /** All that are not excluded by name. */
  get interfaces(): readonly InterfaceState[] {
    return this.#interfaces;
  }

  get ring(): RingReport | undefined {
    return this.#ring;
  }

  setInterfaces(interfaces: readonly InterfaceState[]): void {
    this.#interfaces = interfaces;
    this.#gateways = defaultGateways();
  }

  /** Sets the facts that this node sends to the others. */
  setFacts(bytes: Uint8Array): void {
    const facts = decodeSpeakerFacts(bytes);
    if (typeof facts !== "string") this.#facts = facts;
  }

  /** Returns the number of new verdicts. */
  setRing(ring: RingReport): number {
    const known = this.#ring?.verdicts ?? [];
    // Each report converts its times by the wall clock, which may have been set in between.
    const isKnown = ({ node, at }: (typeof known)[number]) =>
      known.some((one) => one.node === node && Math.abs(one.at - at) < sameVerdictMs);
    this.#ring = ring;
    return ring.verdicts.filter((one) => !isKnown(one)).length;
  }

  state(): Pick<SpeakerState, "interfaces" | "gateways" | "prefixes" | "facts" | "ring" | "members"> {
    const [ring, members] = [this.#ring, this.#members.list()];
    return {
      interfaces: this.#interfaces.map(({ name, mac, isUsable, unusable, addresses }) => ({
        name,
        mac,
        isUsable,
        addresses,
        ...(unusable !== undefined && { unusable }),
      })),
      prefixes: this.#interfaces.flatMap(({ name, prefixes = [] }) =>
        prefixes.map((prefix) => ({ interface: name, prefix })),
      ),
      gateways: this.#gateways,
      members: membersView(members, ring),
      ...(this.#facts && { facts: factsView(this.#facts) }),
      ...(ring && { ring: ringView(ring, members, this.#ringPort) }),
    };
  }
}

function factsView({
  interfaces,
  isTruncated,
  stableSince,
  flaps,
  isAnswering,
  ranksReadiness,
}: SpeakerFacts): SpeakerFactsState {
  return {
    interfaces: interfaces.map(({ name, connected }) => ({ name, connected: connected.map(formatPrefix) })),
    isTruncated,
    stableSince: stableSince * 1000,
    flaps,
    isAnswering,
    ...(ranksReadiness && { ranksReadiness }),
  };
}
