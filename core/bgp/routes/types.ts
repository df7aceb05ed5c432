import type { Prefix } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { Steering } from "../rib/mod.ts";

/** The route that a node announces for one address because of one advertisement. */
export interface BgpRoute {
  readonly prefix: Prefix;
  readonly advertisement: string;
  /** BGPPeer names; empty means every peer of the node. */
  readonly peers: readonly string[];
  readonly localPref?: number;
  readonly steering?: Steering;
  readonly communities: readonly string[];
}

/** The routes of one Service on one node, or why there are none. */
export type BgpAnnouncement =
  | { readonly routes: readonly BgpRoute[]; readonly blocked?: undefined }
  | { readonly routes: readonly []; readonly blocked: Reason };

/** A change of the routes of one Service on this node, and why there are none. */
export interface RouteChange {
  readonly service: string;
  readonly before: readonly BgpRoute[];
  readonly after: readonly BgpRoute[];
  readonly blocked?: Reason;
}
