/** Which tests cover each failure story: tests named after it, or tests elsewhere that check the same. */
import { describe, expect, test } from "bun:test";

type StoryTests = readonly (readonly [file: string, name: string])[];

const own = (file: string, name: string): StoryTests[number] => [`tests/e2e/stories/${file}_test.ts`, name];

const stories: Readonly<Record<string, StoryTests>> = {
  "4: partition, both sides answer": [own("partition", "story 4: after a partition one node answers")],
  "5: shared address announced by two nodes": [
    own("partition", "story 5: an address that two Services share"),
    ["core/speaker/announce_test.ts", "Services that share an address have one winner"],
  ],
  "6: no node announces after an endpoint change": [
    own("return", "story 6: a rolling update from node to node"),
    own("return", "story 6: one of two Services on an address is deleted, and the address stays answered"),
  ],
  "7: BGP sessions flap at every Service change": [
    own("sessions", "story 7: 1,000 changes of Services"),
    [
      "tests/integration/bfd_bgp_test.ts",
      "1,000 changes of routes while the main thread is blocked flap neither session",
    ],
  ],
  "8: owner whose responder is not programmed": [
    own("links", "story 8: a speaker notices that its ARP responder receives nothing, and replaces it"),
  ],
  "9: a node whose link is down keeps ownership": [
    own("links", "story 9: a node whose announcing link lost"),
  ],
  "10: stale address, wedged owner": [own("loss", "story 10: after any sequence")],
  "11: the API server is down": [own("loss", "story 11: without the API server")],
  "12: cordon withdraws everything": [
    own("loss", "story 12: cordoned nodes keep announcing, even if all are cordoned"),
    own("loss", "story 12: a cluster of one node announces"),
    own(
      "failback",
      "story 30: a drained node hands over without a gap, and a cluster of drained nodes keeps announcing (story 12)",
    ),
  ],
  "13: a stuck status object": [
    [
      "tests/simulation/stories_test.ts",
      "%p at a Service's status: others get addresses, and retries become less frequent",
    ],
    [
      "tests/simulation/stories_test.ts",
      "%p at ServiceL2Status: announcements continue, without a gap and without a burst",
    ],
  ],
  "14: responder lost after an interface restart": [
    own(
      "links",
      "story 14: an interface that is deleted and created again under its name answers with its new MAC",
    ),
    ["tests/integration/l2_arp_test.ts", "it answers within a second on an interface that was deleted"],
  ],
  "15: wrong MAC from a slave or a NIC that is down": [
    own(
      "links",
      "story 15: an interface that is a slave or down sends no extra answer: one reply to a request",
    ),
    ["tests/integration/l2_arp_test.ts", "a member of a bridge is silent"],
  ],
  "16: switch tables age out": [
    [
      "core/l2/gratuitous_test.ts",
      "however bursts start and stop, an owned address is announced at least once per refresh interval",
    ],
  ],
  "17: taken back too early by a node that is not stable": [
    own(
      "failback",
      "story 17: a node that comes back takes no address until it was stable for the configured time",
    ),
    own("failback", "story 17: a node that fails repeatedly is elected last until it has been stable"),
  ],
  "19: a password that is silently ignored": [
    ["tests/integration/bgp_stories_test.ts", "story 19: every field of a BGPPeer has an effect"],
    ["tests/integration/bgp_bird_password_test.ts", "another password there"],
    ["tests/integration/bgp_bird_password_test.ts", "no password there"],
  ],
  "18: announced before kube-proxy is ready": [
    own("return", "story 18: a node with its first local endpoint takes the address only after the delay"),
    ["core/speaker/announcements_test.ts", "a node that just got its first local endpoint"],
  ],
  "21: an event storm": [
    ["tests/simulation/quiet_hour_test.ts", "story 21: an hour of endpoint churn"],
    ["tests/integration/controller_test.ts", "ten seconds of steady state with endpoint churn"],
  ],
  "22: the old node still says that it announces": [
    own("loss", "story 22: after a failover one speaker"),
    ["tests/e2e/l2_status_test.ts", "after a takeover there is one status and one series"],
  ],
  "23: Services of other controllers damaged at shutdown": [
    ["tests/simulation/stories_test.ts", "are never written, with pools: %p"],
    [
      "tests/simulation/stories_test.ts",
      "shutdown writes nothing, also if every watch ends meanwhile and no pool is defined",
    ],
  ],
  "24: CRDs deleted at an upgrade": [
    [
      "tests/simulation/stories_test.ts",
      "Services keep their addresses and stay announced, with a warning; with the CRDs back all is as before",
    ],
    ["tests/simulation/stories_test.ts", "an event and the top of needs attention report it"],
  ],
  "25: missing rights after an upgrade": [
    ["tests/simulation/missing_rights_test.ts", "every right is removed in this test, or used in another"],
    ["tests/e2e/rights_test.ts", "every right is needed, and none is missing"],
  ],
  "26: sessions flap under scale": [
    ["tests/integration/bgp_stories_test.ts", "story 26: 450 routes to four peers come and go"],
  ],
  "28: solicited-node group not joined": [
    own(
      "links",
      "story 28: the announcer joins the solicited-node group of each address, and leaves it with the last",
    ),
    [
      "tests/integration/l2_ndp_groups_test.ts",
      "a switch with MLD snooping forwards solicitations to the owner's port",
    ],
  ],
  "29: a leak": [
    [
      "tests/simulation/leak_test.ts",
      "story 29: after everything is deleted, nothing of it is held, shown or counted",
    ],
    ["tests/simulation/leak_test.ts", "story 29: no table, closure or promise is left after six rounds"],
  ],
  "32: a selector that catches the Pods of others": [
    ["tests/selectors_test.ts", "there are selectors for the controller, for speakers, and more"],
  ],
  "30: taken back before the state is there": [
    own("return", "story 30: an address returns to its node without a gap"),
    own("failback", "story 30: with failback never"),
  ],
};

describe("failure stories", () => {
  for (const [story, tests] of Object.entries(stories)) {
    test(`${story}: has its tests`, async () => {
      for (const [file, name] of tests) {
        const source = await Bun.file(`${import.meta.dir}/../../../${file}`).text();
        const names = [...source.matchAll(/\btest(?:\.\w+\([^)]*\))?\(\s*["`]([^"`]*)/g)].map(
          ([, found]) => found,
        );
        expect(names.some((found) => found?.includes(name)) || `${file} has no test "${name}"`).toBe(true);
      }
    });
  }
});
