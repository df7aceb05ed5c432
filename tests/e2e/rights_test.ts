/**
 * The manifests grant exactly the rights that controller and speakers use: a missing right and an unused one
 * both fail here. The speaker runs with the manifest's capabilities only.
 */
import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import type { KubeObject } from "#k8s/mod.ts";
import { manifestContainer, withCapabilities } from "../integration/harness/manifest.ts";
import { eventually } from "../support/eventually.ts";
import { must } from "../support/run.ts";
import { missing, TestCluster } from "./support/cluster.ts";
import { bgp, demo, firstPool, l2Advertisement } from "./support/manifests.ts";
import { announced, externalIp } from "./support/observe.ts";

const lacking = missing("bird", "setpriv", "arping");
const title = `rights of controller and speakers${lacking ? ` (needs ${lacking})` : ""}`;
const rolesFile = join(import.meta.dir, "..", "..", "k8s", "manifests", "base", "rbac.yaml");

interface Rule {
  apiGroups: string[];
  resources: string[];
  verbs: string[];
}

interface AuditEvent {
  verb: string;
  user: { username: string };
  objectRef?: { resource: string; subresource?: string; apiGroup?: string };
  annotations: Record<string, string>;
}

const components = ["controller", "speaker"] as const;

/** `verb group/resource` of every rule in the roles that are named after the component. */
function allowed(component: string): Set<string> {
  const roles = parseAllDocuments(readFileSync(rolesFile, "utf8"))
    .map((document) => document.toJS())
    .filter(({ kind, metadata }) => kind.endsWith("Role") && metadata.name.endsWith(component));
  const rules: Rule[] = roles.flatMap((role) => role.rules);
  return new Set(
    rules.flatMap(({ apiGroups, resources, verbs }) =>
      apiGroups.flatMap((group) =>
        resources.flatMap((resource) => verbs.map((verb) => `${verb} ${group}/${resource}`)),
      ),
    ),
  );
}

describe.skipIf(lacking !== undefined)(title, () => {
  let cluster: TestCluster;
  let log: string;
  beforeEach(async () => {
    log = join(import.meta.dir, `.audit-${process.pid}.log`);
    cluster = await TestCluster.start({ flags: ["--audit-log", log] });
  }, 90_000);
  afterEach(async () => {
    await cluster?.stop();
    await Bun.file(log).delete();
  });

  function audited(): AuditEvent[] {
    const lines = readFileSync(log, "utf8").split("\n");
    return lines.slice(0, -1).map((line) => JSON.parse(line));
  }

  function asked(component: string, decision: string): Set<string> {
    const events = audited().filter(
      ({ user, objectRef, annotations }) =>
        user.username === `system:serviceaccount:metallb-system:${component}` &&
        objectRef !== undefined &&
        annotations["authorization.k8s.io/decision"] === decision,
    );
    return new Set(
      events.flatMap(({ verb, objectRef }) => {
        const { apiGroup = "", resource = "", subresource } = objectRef ?? {};
        // The record of incidents is created by server-side apply, which needs both rights and is logged as a patch.
        const verbs = verb === "patch" && resource === "configmaps" ? [verb, "create"] : [verb];
        return verbs.map((each) => `${each} ${apiGroup}/${resource}${subresource ? `/${subresource}` : ""}`);
      }),
    );
  }

  async function statusesAreOwned(): Promise<boolean> {
    const list = async (...kinds: string[]) =>
      JSON.parse(await cluster.kubectl("get", "-n", "metallb-system", kinds.join(), "-o", "json")).items;
    const pods = new Set((await list("pods")).map(({ metadata }: KubeObject) => metadata.uid));
    const statuses: KubeObject[] = await list("servicel2statuses", "servicebgpstatuses", "bgpsessionstates");
    const isOwned = ({ metadata }: KubeObject) => pods.has(metadata.ownerReferences?.[0]?.uid);
    return new Set(statuses.map(({ kind }) => kind)).size === 3 && statuses.every(isOwned);
  }

  test("every right is needed, and none is missing", async () => {
    await cluster.apply(firstPool);
    await cluster.apply(l2Advertisement);
    await cluster.apply(bgp);
    // Reserving an address for a Service writes the pool's annotation; a repeated event is patched.
    await cluster.apply(service("reserved", { "metallb.io/reserve": "true" }));
    await cluster.apply(service("outside", { "metallb.io/loadBalancerIPs": "10.0.0.1" }));
    await cluster.apply(demo);
    await cluster.apply(service("over-bgp", { "metallb.io/address-pool": "bgp-pool" }));
    await eventually("the router has its peers written down", async () =>
      (await cluster.kubectl("get", "servicebgpstatuses", "-A", "-o", "yaml")).includes("over-bgp"),
    );
    await eventually("the addresses are there", async () =>
      /192\.168\.1\.\d+ +80:/.test(await cluster.kubectl("get", "service", "metallb-demo")),
    );
    await cluster.kubectl(
      "annotate",
      "service",
      "outside",
      "--overwrite",
      "metallb.io/loadBalancerIPs=10.0.0.2",
    );
    await cluster.kubectl(
      "annotate",
      "service",
      "outside",
      "--overwrite",
      "metallb.io/loadBalancerIPs=10.0.0.1",
    );
    // The same node announces again, which repeats the event.
    await cluster.kubectl("scale", "deployment", "metallb-demo", "--replicas=0");
    await eventually(
      "no node announces it",
      async () =>
        !(await cluster.kubectl("get", "servicel2statuses", "-A", "-o", "yaml")).includes("metallb-demo"),
    );
    await cluster.kubectl("scale", "deployment", "metallb-demo", "--replicas=1");
    await eventually("it is announced again", async () =>
      (await cluster.kubectl("get", "servicel2statuses", "-A", "-o", "yaml")).includes("metallb-demo"),
    );
    // The controller writes the endpoints of this Service, and deletes them with the annotation.
    await cluster.apply(apiAddress);
    await eventually("the API servers are endpoints", async () =>
      (await cluster.kubectl("get", "endpointslices", "-n", "metallb-system")).includes("api-api-servers"),
    );
    await cluster.kubectl("annotate", "service", "-n", "metallb-system", "api", "metallb.io/endpoints-from-");
    // Speakers that replace others create the statuses of the old Pods again.
    await cluster.kubectl("delete", "pod", "-n", "metallb-system", "-l", "component=speaker");
    await eventually("every status belongs to a present speaker", statusesAreOwned, 30_000);
    // The controller asks the API server about each login, and about each client that reads a speaker's
    // state.
    const login = await fetch(cluster.loginUrl, { redirect: "manual" });
    const cookie = login.headers
      .getSetCookie()
      .map((line) => line.split(";")[0])
      .join("; ");
    // The page of a Service shows its events.
    await fetch(new URL("/services/default/reserved", cluster.loginUrl), { headers: { cookie } });
    // The definition uses the webhook as the manifests do, so the controller writes its CA there.
    await cluster.kubectl("patch", "crd", "bgppeers.metallb.io", "--type=merge", "-p", conversion);
    // A missing certificate is created again at the next start.
    await cluster.kubectl("delete", "secret", "-n", "metallb-system", "metallb-webhook-cert");
    await cluster.kubectl("delete", "pod", "-n", "metallb-system", "-l", "component=controller");
    // The mark of a rejected change is removed once that is settled.
    await cluster.apply(profileAndCommunity);
    for (const kind of ["l2advertisement", "bgpadvertisement", "bgppeer", "bfdprofile", "community"])
      await cluster.kubectl(
        ...["annotate", "-n", "metallb-system", kind, "--all", 'metallb.io/rejected-change={"generation":0}'],
      );
    await eventually(
      "the marks are gone",
      async () => {
        const kinds = "l2advertisements,bgpadvertisements,bgppeers,bfdprofiles,communities";
        return !(await cluster.kubectl("get", "-n", "metallb-system", kinds, "-o", "yaml")).includes(
          "rejected-change",
        );
      },
      60_000,
    );
    // An address that is no longer announced has no status.
    await cluster.kubectl("delete", "service", "reserved", "outside", "metallb-demo", "over-bgp");
    await cluster.kubectl("delete", "bgppeer", "-n", "metallb-system", "router");
    // The definition shows whether a missing pool was deleted.
    await cluster.kubectl("delete", "ipaddresspool", "-n", "metallb-system", "first-pool");
    const unused = () =>
      components.flatMap((component) => {
        const used = asked(component, "allow");
        return [...allowed(component)]
          .filter((right) => !used.has(right))
          .map((right) => `${component}: ${right}`);
      });
    await eventually("every right was used", () => unused().length === 0, 30_000).catch(() => {});
    expect(unused()).toEqual([]);
    for (const component of components) expect([...asked(component, "forbid")]).toEqual([]);
  }, 120_000);

  test("a speaker with the manifest's capabilities answers ARP and listens for BGP", async () => {
    const node = "node1";
    const speaker = processOf(node, cluster.stateDirectory);
    const namespace = (await must(["ip", "netns", "identify", String(speaker.pid)])).trim();
    const privileges = withCapabilities(await manifestContainer("speaker"));
    for (const other of ["node1", "node2", "node3"]) await cluster.sandbox("kill", "speaker", other);
    const child = Bun.spawn(["ip", "netns", "exec", namespace, ...privileges, ...speaker.command], {
      stdout: "ignore",
      stderr: "inherit",
    });
    cluster.onStop(async () => {
      child.kill("SIGKILL");
      await child.exited;
    });
    for (const manifest of [firstPool, l2Advertisement, bgp, demo]) await cluster.apply(manifest);
    await cluster.kubectl(
      ...["annotate", "bgppeer", "-n", "metallb-system", "router", "metallb.io/connection-mode=passive"],
    );
    await eventually("the router reaches port 179 of the node", async () => {
      const path = "jsonpath={.status.addresses[0].address}";
      const address = await cluster.kubectl("get", "node", node, "-o", path);
      const dial = `exec 3<>/dev/tcp/${address}/179`;
      return (await cluster.exec("router", ["timeout", "2", "bash", "-c", dial])).code === 0;
    });
    const address = await eventually(
      "the Service has an address",
      async () => (await externalIp(cluster, "metallb-demo")) || undefined,
    );
    await eventually(
      "the node announces it",
      async () => (await announced(cluster, address)).includes(node),
      30_000,
    );
    const asked = await cluster.exec("client", ["arping", "-c", "2", "-i", "eth0", address]);
    expect(asked.code).toBe(0);
  }, 90_000);
});

/** The speaker that the sandbox started for a node. */
function processOf(node: string, stateDirectory: string): { pid: number; command: string[] } {
  for (const entry of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    try {
      const command = readFileSync(`/proc/${entry}/cmdline`, "utf8").split("\0").slice(0, -1);
      const isOurs = command.some((each) => each.startsWith(stateDirectory));
      if (isOurs && command.includes("speaker") && command.includes(node) && !command.includes("exec"))
        return { pid: Number(entry), command };
    } catch {
      // It ended in the meantime.
    }
  }
  throw new Error(`no speaker of ${node} runs on ${stateDirectory}`);
}

function service(name: string, annotations: Record<string, string>): string {
  return JSON.stringify({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, annotations },
    spec: { type: "LoadBalancer", selector: { app: "metallb-demo" }, ports: [{ port: 80 }] },
  });
}

/** The sandbox's API server has no endpoints of its own. Port 1 of the controller's loopback is closed. */
const apiAddress = `
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: kubernetes, namespace: default, labels: { kubernetes.io/service-name: kubernetes } }
addressType: IPv4
endpoints: [{ addresses: [127.0.0.1] }]
ports: [{ name: https, port: 1 }]
---
apiVersion: v1
kind: Service
metadata:
  name: api
  namespace: metallb-system
  annotations: { metallb.io/endpoints-from: default/kubernetes }
spec: { ports: [{ port: 6443 }] }
`;

const profileAndCommunity = `
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata:
  name: fast
  namespace: metallb-system
---
apiVersion: metallb.io/v1beta1
kind: Community
metadata:
  name: names
  namespace: metallb-system
spec:
  communities:
  - name: no-peer
    value: 65535:65284
`;

const conversion = JSON.stringify({
  spec: {
    conversion: {
      strategy: "Webhook",
      webhook: {
        conversionReviewVersions: ["v1"],
        clientConfig: {
          service: { name: "metallb-webhook-service", namespace: "metallb-system", path: "/convert" },
        },
      },
    },
  },
});
