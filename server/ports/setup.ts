import type { Instant } from "#core/cluster/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { ServiceTry } from "#core/report/mod.ts";
import type { RouterSide, SetupObject, SetupPlan, SetupRequest, TestStep } from "#core/setup/mod.ts";
import type { Preview, Refusal } from "./actions.ts";

export interface Suggestion {
  /** A name that no pool has. */
  pool: string;
  /** The nodes' subnet; absent until a speaker has reported it. */
  subnet?: string;
  /** Absent if nothing is free. */
  range?: string;
  /** The node that asked the network; absent: the range is not checked. */
  checkedBy?: string;
  /** The values of an existing BGPPeer. */
  peer?: Pick<SetupRequest, "peerAddress" | "peerASN" | "myASN">;
}

/** Which of the typed addresses other hosts use. */
export interface RangeCheck {
  /** The node that asked the network; absent: nothing is checked. */
  checkedBy?: string;
  used: string[];
  /** Set if there are more addresses than this number, which were checked. */
  onlyFirst?: number;
}

/** What exists after a refusal. */
export interface SetupFailure {
  made: SetupObject[];
  refused: SetupObject;
  refusal: Refusal;
}

export type SetupPreview = Pick<Preview, "effects" | "outcome" | "lines">;

export interface AddressTest {
  /** `partly`: nothing failed, but something could not be tried. */
  verdict: "works" | "partly" | "fails";
  /** `namespace/name`; absent if there is none to test. */
  service?: string;
  /** The Service was made for the test; `left`: and could not be deleted. */
  temporary?: "removed" | "left";
  /** Why no Service could be made. */
  refusal?: Refusal;
  /** The pool gives no address to the Service that was made for the test, because it serves only certain Services. */
  isRestricted?: true;
  /** The steps that have failed would pass now. */
  isOutdated?: boolean;
  steps: readonly TestStep[];
  address?: string;
  port?: number;
  tries?: readonly ServiceTry[];
  /** The Service's problem. */
  why?: Reason;
  at: Instant;
}

/** The way to a first address. Only users who may create pools can make the speakers ask the network. */
export interface SetupPort {
  mayCreate(token: string): Promise<boolean>;
  suggest(options: { mayAsk: boolean }): Promise<Suggestion>;
  /** Takes a few seconds. */
  check(addresses: string): Promise<RangeCheck>;
  plan(request: SetupRequest): SetupPlan;
  /** Sends every object as a dry run, and predicts what they do together. */
  preview(token: string, objects: readonly SetupObject[]): Promise<SetupPreview | SetupFailure>;
  /** Ends at the first object that is refused. */
  create(token: string, username: string, objects: readonly SetupObject[]): Promise<SetupFailure | undefined>;
  /** Takes up to a minute. Does nothing if there is no such pool. */
  test(token: string, pool: string): Promise<void>;
  /** The result of this controller's last test of the pool. */
  lastTest(pool: string): AddressTest | undefined;
  /** Returns the router's settings for each BGPPeer that gets the pool's routes. */
  routerSides(pool: string): RouterSide[];
  routerSide(peer: string): RouterSide | undefined;
}
