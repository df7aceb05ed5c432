/** The router is a Linux kernel that ignores gratuitous frames. Each node translates the addresses to a server of its own. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { eventually } from "../support/eventually.ts";
import { LineProcess } from "../support/line_process.ts";
import { must } from "../support/run.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { L2Node } from "./harness/l2_node.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const lacking = cannotRun("nft");
/** The last one is outside the nodes' subnet. */
const addresses = ["10.77.0.240", "fd77::240", "10.88.0.240"];
setDefaultTimeout(60_000);

describe.skipIf(lacking !== undefined)(
  `a router that ignores gratuitous frames${lacking ? ` (${lacking})` : ""}`,
  () => {
    let lan: L2Lan;
    const children = new Map<string, LineProcess>();
    const nodes = new Map<string, L2Node>();

    beforeAll(async () => {
      const stations = ["A", "B", "router"];
      lan = new L2Lan(stations);
      for (const name of stations)
        children.set(
          name,
          new LineProcess(lan.namespace(name), `${import.meta.dir}/harness/traffic_child.ts`),
        );
      for (const address of ["10.88.0.1/24", "fe80::1/64"])
        lan.ip("router", "addr", "add", address, "dev", "eth0");
      lan.sysctl("router", "net.ipv4.conf.eth0.drop_gratuitous_arp=1");
      lan.sysctl("router", "net.ipv6.conf.eth0.drop_unsolicited_na=1");
      // It never checks an entry by itself.
      for (const family of ["ipv4", "ipv6"])
        lan.sysctl("router", `net.${family}.neigh.eth0.delay_first_probe_time=1200`);
      for (const name of ["A", "B"]) {
        lan.ip(name, "route", "add", "default", "via", lan.address("router"));
        lan.ip(name, "-6", "route", "add", "default", "via", "fe80::1", "dev", "eth0");
        const rules = `tcp dport 7 dnat ip to ${lan.address(name)}; tcp dport 7 dnat ip6 to ${lan.address6(name)}`;
        await must(
          lan.command(
            name,
            "nft",
            `table inet proxy { chain pods { type nat hook prerouting priority dstnat; ${rules}; }; }`,
          ),
        );
        await children.get(name).ask({ do: "serve", name });
        nodes.set(name, new L2Node(lan, name));
      }
    });
    afterAll(async () => {
      for (const node of nodes.values()) await node.kill();
      for (const child of children.values()) await child.end();
      lan?.remove();
    });

    test("reaches the next announcer", async () => {
      for (const [name, node] of nodes) {
        node.own(...addresses);
        for (const address of addresses) {
          await eventually(
            `${address} is at ${name}`,
            () => lan.neighbour("router", address) === lan.mac(name),
            20_000,
          );
          expect(await children.get("router").ask({ do: "tcp", flow: name + address, address })).toBe(name);
        }
        await node.kill();
      }
    });
  },
);
