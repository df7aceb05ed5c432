import type { MemberlistState } from "#core/cluster/mod.ts";
import type { Logger } from "#io/mod.ts";
import { Gossip, gossipSettings, settingsFile } from "./gossip/mod.ts";
import type { Members } from "./members.ts";
import type { SpeakerOptions } from "./options.ts";

/** `isDecisive`: the set of live speakers changed; `isBack`: a dead speaker is alive again. */
export type Changed = (change: { isBack: boolean; isDecisive: boolean }) => void;

/**
 * Connects memberlist with the rest of the speaker: passes its state to {@link Members}, and the verdicts of the ring
 * of watchers to memberlist, so that MetalLB's speakers learn of a failure as fast as ours.
 */
export class MemberlistBridge {
  readonly #gossip: Gossip;
  readonly #members: Members;

  constructor(gossip: Gossip, members: Members, changed: Changed) {
    this.#gossip = gossip;
    this.#members = members;
    gossip.onChange(({ member }) => {
      const before = members.get(member.node)?.state;
      const isBack = members.updateFromMemberlist(member);
      const merged = members.get(member.node);
      gossip.probeRarely(members.areAllInRing);
      changed({ isBack, isDecisive: merged?.state !== before });
      if (member.state === "suspect" && merged?.by === "ring" && merged.state === "alive")
        gossip.confirmAlive(member.node);
    });
  }

  /**
   * Joins the speakers that are not members yet; called whenever their Pods change. It listens only from the first call
   * on: others elect a member, so it must not be one while it still waits for the API server.
   */
  follow(): void {
    void this.#gossip.start();
    this.#gossip.setSeeds(this.#members.list().map(({ address }) => address));
    this.#gossip.probeRarely(this.#members.areAllInRing);
  }

  /** Passes on a verdict of the ring of watchers. */
  judged(node: string, state: "alive" | "dead" | "left"): void {
    if (state === "dead") this.#gossip.declareDead(node);
    this.#gossip.probeRarely(this.#members.areAllInRing);
  }

  state(): MemberlistState {
    return this.#gossip.state();
  }

  leave(): Promise<void> {
    return this.#gossip.leave();
  }
}

/** Undefined if memberlist is disabled, or announcements are only recorded. */
export async function openMemberlist(
  options: SpeakerOptions,
  log: Logger,
  members: Members,
  changed: Changed,
  secret?: Uint8Array,
): Promise<MemberlistBridge | undefined> {
  if (options.isMemberlistDisabled) {
    log.info("memberlist is disabled: every node counts as having a speaker, and a dead one is not noticed");
    return undefined;
  }
  if (options.recordOnly) return undefined;
  const gossip = new Gossip({
    node: options.nodeName,
    address: options.memberlistAddress,
    port: options.memberlistPort,
    settings: await gossipSettings(
      options.memberlistSettingsFile ?? settingsFile,
      options.isMemberlistWan ?? false,
    ),
    fastPort: options.memberlistPort + 1,
    log,
    ...(secret ? { secret } : {}),
  });
  return new MemberlistBridge(gossip, members, changed);
}
