import { expect, test } from "bun:test";
import { actionName } from "./action_name.ts";
import { words } from "./i18n/mod.ts";
import type { ObjectName } from "./ports.ts";

const web = { kind: "Service", namespace: "shop", name: "web" } as const;
const peer = { kind: "BGPPeer", name: "tor" } as const;
const annotating = (annotations: object) => ({ metadata: { annotations } });

test.each<[string, ObjectName, Record<string, unknown>]>([
  ["Resume node2", { kind: "Node", name: "node2" }, annotating({ "metallb.io/drain": "false" })],
  ["Allow any pool for shop/web", web, annotating({ "metallb.io/address-pool": null })],
  ["Allow any node for shop/web", web, annotating({ "metallb.io/preferred-node": null })],
  ["End the reservation for shop/web", web, annotating({ "metallb.io/reserve": null })],
  ["Announce shop/web again", web, annotating({ "metallb.io/announced-again": "2030-01-01T00:00:00Z" })],
  [
    "Give shop/web the address 192.0.2.10",
    web,
    { ...annotating({ "metallb.io/loadBalancerIPs": null }), spec: { loadBalancerIP: "192.0.2.10" } },
  ],
  ["Remove holdTime from BGPPeer tor", peer, { spec: { holdTime: null } }],
  ["Change myASN, peerASN of BGPPeer tor", peer, { spec: { myASN: 1, peerASN: 2 } }],
  ["Change holdTime of BGPPeer tor", peer, { spec: { holdTime: "1".repeat(41) } }],
  ["Save BGPPeer tor", peer, { spec: { myASN: 1, peerASN: 2, peerPort: 3 } }],
  ["Save BGPPeer tor", peer, { spec: { password: "hunter2" } }],
])("a patch is called %s", (name, target, patch) => {
  expect(actionName({ target, change: { what: "patch", target, patch } }, words("en"))).toBe(name);
});
