// @lane quiet
/** The features for small sites on the sandbox, as a client on the LAN sees them. */

import { afterAll, afterEach, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { metallbCommand } from "../program.ts";
import { eventually } from "../support/eventually.ts";
import { run } from "../support/run.ts";
import { startEnded } from "./failover/environment.ts";
import { missing, TestCluster, withoutStandIns } from "./support/cluster.ts";
import { type DhcpServer, startDhcpServer } from "./support/dhcp_server.ts";
import { ClusterLan } from "./support/lan.ts";
import { demo } from "./support/manifests.ts";
import { serviceEvents } from "./support/observe.ts";

const lacking = missing("arping", "ndisc6", "bird", "dnsmasq", "kea-dhcp4");
const nodes = ["node1", "node2", "node3"];
setDefaultTimeout(120_000);

type Annotations = Record<string, string>;
const prefixed = (annotations: Annotations) =>
  Object.fromEntries(Object.entries(annotations).map(([name, value]) => [`metallb.io/${name}`, value]));
const configuration = (kind: string, name: string, annotations: Annotations, spec: object) => ({
  ...{ apiVersion: "metallb.io/v1beta1", kind, spec },
  metadata: { name, namespace: "metallb-system", annotations: prefixed(annotations) },
});
const pool = (name: string, addresses: string[], annotations: Annotations = {}, spec: object = {}) =>
  configuration("IPAddressPool", name, annotations, { addresses, autoAssign: false, ...spec });
const service = (name: string, annotations: Annotations, spec: object = {}, namespace = "default") => ({
  ...{ apiVersion: "v1", kind: "Service", metadata: { name, namespace, annotations: prefixed(annotations) } },
  spec: { type: "LoadBalancer", selector: { app: "metallb-demo" }, ports: [{ port: 80 }], ...spec },
});

describe.skipIf(lacking !== undefined)(`a small site${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  let lan: ClusterLan;
  let server: DhcpServer;

  const until = <T>(what: string, probe: () => T | undefined | false | Promise<T | undefined | false>) =>
    eventually(what, probe, 45_000, 300);
  const apply = (...objects: object[]) =>
    cluster.apply(objects.map((each) => JSON.stringify(each)).join("\n"));
  const addressesOf = (name: string) =>
    cluster.kubectl("get", "service", name, "-o", "jsonpath={.status.loadBalancer.ingress[*].ip}");
  const has = (name: string, addresses: string) =>
    until(`${name} has ${addresses}`, async () => expect(await addressesOf(name)).toBe(addresses) ?? true);
  const serves = (address: string) =>
    until(
      `${address} serves`,
      async () => (await lan.run("client", "curl", "-sf", "-m", "1", `http://${address}/`)).stdout !== "",
    );
  const eventOf = (name: string, wanted: string) =>
    until(
      `${name} has the event ${wanted}`,
      async () => (await serviceEvents(cluster, name)).find(({ reason }) => reason === wanted)?.message,
    );
  const isSolicited = async (address: string) =>
    /link-layer address/i.test(
      (await lan.run("client", "ndisc6", "-n", "-r", "1", "-w", "300", address, "eth0")).stdout,
    );
  const explain = async (name: string) => {
    const argv = [...metallbCommand, "explain", `default/${name}`];
    return (await run([...argv, "--kubeconfig", cluster.kubeconfig], { env: { LANG: "C" } })).stdout.replace(
      /\s+/g,
      " ",
    );
  };

  beforeAll(async () => {
    cluster = await TestCluster.start({ flags: withoutStandIns });
    lan = new ClusterLan(cluster);
    await lan.addSegment();
    await cluster.apply(demo.replace("LoadBalancer", "ClusterIP"));
    await apply(
      configuration("L2Advertisement", "all", { interfaces: "e*0,eno1" }, {}),
      pool(
        "lan",
        ["192.168.1.240/29"],
        { "external-ips": "announce" },
        { serviceAllocation: { namespaces: ["default"] } },
      ),
      pool("dhcp", [], { dhcp: "eth0" }),
      service("web", { "address-pool": "lan" }),
    );
    await has("web", "192.168.1.240");
  });
  afterEach(() => startEnded(cluster));
  afterAll(() => cluster?.stop());

  test("an address is answered on the interfaces that match a pattern, and on no other", async () => {
    await serves("192.168.1.240");
    expect(await lan.answerers("192.168.1.240", 3, "eth1")).toEqual([]);
    await apply(configuration("L2Advertisement", "all", { interfaces: "eth?" }, {}));
    await until("eth1 answers too", async () => (await lan.answerers("192.168.1.240", 3, "eth1")).length > 0);
  });

  test("an external IP is announced for the namespaces of its pool, and a Service that requests it keeps its own", async () => {
    await apply(
      service("gateway", {}, { type: "ClusterIP", externalIPs: ["192.168.1.241"] }),
      service("guest", {}, { type: "ClusterIP", externalIPs: ["192.168.1.247"] }, "kube-system"),
      service("web", { "address-pool": "lan" }, { loadBalancerIP: "192.168.1.241" }),
    );
    await serves("192.168.1.241");
    expect(await eventOf("guest", "ExternalIPNotAnnounced")).toContain(
      'does not serve namespace "kube-system"',
    );
    expect(await eventOf("web", "LoadBalancerFailed")).toContain("default/gateway, in spec.externalIPs");
    expect(await addressesOf("web")).toBe("192.168.1.240");
    await until("explain names the announcer", async () =>
      /announced by node.*192.168.1.241 in spec.externalIPs is announced/.test(await explain("gateway")),
    );
  });

  test("what another program writes to the status is removed, and the program is named", async () => {
    const ip = "192.168.1.240";
    const hostname = "lb.example.com";
    for (const ingress of [[{ ip }, { hostname }], [{ ip, hostname }], [{ ip: "203.0.113.9" }]]) {
      const patch = JSON.stringify({ status: { loadBalancer: { ingress } } });
      const flags = ["--subresource=status", "--type=merge", "--field-manager=other-balancer"];
      await cluster.kubectl("patch", "service", "web", ...flags, "-p", patch);
      await until("the status is corrected", async () => {
        const path = "jsonpath={.status.loadBalancer.ingress[*]['ip','hostname']}";
        return (await cluster.kubectl("get", "service", "web", "-o", path)).trim() === ip;
      });
    }
    const words = /field manager "other-balancer".*--disable=servicelb/;
    expect(await eventOf("web", "StatusOverwritten")).toMatch(words);
    // The controller publishes its findings a second after the event.
    await until("explain names it too", async () => words.test(await explain("web")));
  });

  test("an IPv6 address follows the prefix of the nodes, and the old one is answered for the grace period", async () => {
    const onNodes = (prefix: string, ...flags: string[]) =>
      Promise.all(
        nodes.map((node, at) =>
          lan.run(
            node,
            "ip",
            "addr",
            "replace",
            `2001:db8:${prefix}::${at + 1}/64`,
            "dev",
            "eth0",
            "nodad",
            ...flags,
          ),
        ),
      );
    const home = (grace: string) =>
      pool("home", ["192.168.1.230/32", "::f0-::ff"], {
        "prefix-from": "eth0",
        "prefix-grace-period": grace,
      });
    await onNodes("a");
    await apply(
      home("0s"),
      service("mail", { "address-pool": "home" }, { ipFamilyPolicy: "RequireDualStack" }),
    );
    await has("mail", "192.168.1.230 2001:db8:a::f0");
    await apply(home("1h"));
    await onNodes("b");
    await has("mail", "192.168.1.230 2001:db8:b::f0 2001:db8:a::f0");
    await until(
      "both are answered",
      async () => (await isSolicited("2001:db8:b::f0")) && isSolicited("2001:db8:a::f0"),
    );
    await apply(home("1s"));
    await onNodes("b", "preferred_lft", "0");
    await has("mail", "192.168.1.230 2001:db8:a::f0");
    await until("the deprecated one is not answered", async () => !(await isSolicited("2001:db8:b::f0")));
    expect((await serviceEvents(cluster, "mail")).map(({ reason }) => reason)).not.toContain(
      "ClearAssignment",
    );
  });

  test("the pool follows the prefix that is advertised, also when it is made again and when an old one returns", async () => {
    const onNodes = (...args: string[]) => Promise.all(nodes.map((node) => lan.run(node, "ip", ...args)));
    const advertise = async (prefix: string) => {
      // Prefixes that are heard within a second of each other count as equally new.
      await Bun.sleep(1_200);
      const lifetimes = ["valid_lft", "7200", "preferred_lft", "3600"];
      await onNodes("addr", "replace", `2001:db8:${prefix}::1/64`, "dev", "eth1", "nodad", ...lifetimes);
    };
    const office = pool("office", ["192.168.1.231/32", "::e0-::ef"], {
      "prefix-from": "eth1",
      "prefix-grace-period": "0s",
    });
    await advertise("c");
    await apply(
      office,
      service("wiki", { "address-pool": "office" }, { ipFamilyPolicy: "RequireDualStack" }),
    );
    await has("wiki", "192.168.1.231 2001:db8:c::e0");
    await advertise("d");
    await has("wiki", "192.168.1.231 2001:db8:d::e0");
    await cluster.kubectl("delete", "-n", "metallb-system", "ipaddresspool", "office");
    await has("wiki", "");
    await apply(office);
    await has("wiki", "192.168.1.231 2001:db8:d::e0");
    await advertise("c");
    await has("wiki", "192.168.1.231 2001:db8:c::e0");
  });

  test("three addresses are on three nodes, and a dead node takes only its own away", async () => {
    const addresses = ["192.168.1.222", "192.168.1.223", "192.168.1.224"];
    const answerers = () => Promise.all(addresses.map((address) => lan.answerer(address)));
    await apply(
      pool("three", ["192.168.1.222-192.168.1.227"]),
      service("three", { "address-pool": "three" }),
    );
    await serves("192.168.1.222");
    await apply(service("three", { "address-pool": "three", addresses: "3" }));
    await has("three", addresses.join(" "));
    const before = await until("each node answers one", async () => {
      const found = await answerers();
      return found.toSorted().join() === nodes.join() && found;
    });
    await until("explain says the same", async () => {
      const text = await explain("three");
      return addresses.every((address, at) => text.includes(`${before[at]} announces ${address};`));
    });
    await cluster.control({ verb: "kill", part: "speaker", node: "node2" });
    const expected = before.map((node) => (node === "node2" ? expect.stringMatching(/node[13]/) : node));
    await until(
      "another node has taken over",
      async () => expect(await answerers()).toEqual(expected) ?? true,
    );
  });

  /** Kea gives a lease under the Service's name, renews it, and gets it back. */
  async function leaseFromKea(): Promise<void> {
    server = await startDhcpServer(cluster, "kea", ["192.168.1.150", "192.168.1.151"]);
    await apply(service("printer", { "address-pool": "dhcp" }));
    await has("printer", "192.168.1.150");
    await apply(service("short", { "address-pool": "dhcp" }));
    await has("short", "192.168.1.151");
    await serves("192.168.1.150");
    expect(server.leases()).toMatch(/^192\.168\.1\.150,(02(?::\w\w){5}),01:\1,.*,printer\.?,/m);
    await until("the lease is renewed", () => /DHCP4_INIT_REBOOT.*192\.168\.1\.150/.test(server.log()));
    await cluster.kubectl("delete", "service", "short");
    await until("the lease is released", () => /DHCP4_RELEASE .*192\.168\.1\.151/.test(server.log()));
  }

  /** When dnsmasq refuses the lease, an event says so and the Service gets another. */
  async function changeServer(): Promise<void> {
    await server.stop();
    server = await startDhcpServer(cluster, "dnsmasq", ["192.168.1.160", "192.168.1.179"]);
    expect(await eventOf("printer", "DHCPLeaseLost")).toContain("192.168.1.150");
    await has(
      "printer",
      await until("dnsmasq has a lease", () => /(\S+) printer/.exec(server.leases())?.[1]),
    );
  }

  /** Services of one name have different host names, and a pool that is made again has the same clients. */
  async function makePoolAgain(): Promise<void> {
    const clients = () =>
      server
        .leases()
        .trim()
        .split("\n")
        .map((line) => line.split(" ").slice(1).join(" "))
        .sort();
    const named = (name: string) =>
      until(`dnsmasq knows ${name}`, () => server.leases().includes(` ${name} `));
    await apply(service("printer", { "address-pool": "dhcp" }, {}, "kube-system"));
    await named("printer-kube-system");
    await apply(service("printer", { "address-pool": "dhcp", "dhcp-host-name": "laser" }, {}, "kube-system"));
    await named("laser");
    const [before, address] = [clients(), await addressesOf("printer")];
    expect(before).toContainEqual(expect.stringContaining(`${address} printer 01:02:`));
    await cluster.kubectl("delete", "-n", "metallb-system", "ipaddresspool", "dhcp");
    await until("the leases are released", () => server.leases() === "");
    await apply(pool("dhcp", [], { dhcp: "eth0" }));
    const withoutAddresses = (lines: string[]) => lines.map((line) => line.replace(/ 192\S+/, ""));
    await until(
      "the clients are back",
      () => expect(withoutAddresses(clients())).toEqual(withoutAddresses(before)) ?? true,
    );
    await cluster.kubectl("delete", "-n", "kube-system", "service", "printer");
    // The file is empty while dnsmasq writes it.
    const onlyLease = () => /^.* (\S+) printer .*$/.exec(server.leases().trim())?.[1];
    await has("printer", await until("one lease is left", onlyLease));
  }

  /** The lease survives a restart of the controller and of all speakers, and ends with the Service. */
  async function restartAll(): Promise<void> {
    const address = await addressesOf("printer");
    await cluster.control({ verb: "kill", part: "controller" });
    for (const node of nodes) await cluster.control({ verb: "kill", part: "speaker", node });
    const logged = server.log().length;
    await cluster.control({ verb: "start", part: "controller" });
    await cluster.control({ verb: "start", part: "speaker", node: "node2" });
    await until("the lease is confirmed", () =>
      server.log().slice(logged).includes(`DHCPACK(eth0) ${address}`),
    );
    await serves(address);
    await until("explain names the server", async () =>
      (await explain("printer")).includes(`${address} is a lease of DHCP server 192.168.1.1`),
    );
    expect(server.log().slice(logged)).not.toContain("DHCPRELEASE");
    await cluster.kubectl("delete", "service", "printer");
    await until("the lease is released", () => !server.leases().includes("printer"));
  }

  test("a Service has a DHCP lease through a change of the server, a new pool and restarts", async () => {
    await leaseFromKea();
    await changeServer();
    await makePoolAgain();
    await restartAll();
  }, 300_000);
});
