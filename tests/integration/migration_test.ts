/**
 * From MetalLB to this program and back, on the sandbox's API with the objects of an installed MetalLB:
 * `check upgrade`, the shadow, the takeover, the rollback (docs/migration.md). The test does what MetalLB's
 * own programs would do; none of them runs.
 */

import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { createHash } from "node:crypto";
import { checkUpgrade } from "#cli/check/upgrade/check_upgrade.ts";
import { type Finding, severityOf } from "#cli/check/upgrade/finding.ts";
import type { ShadowReport } from "#core/report/mod.ts";
import { metallbCommand } from "../program.ts";
import { eventually } from "../support/eventually.ts";
import { MetallbCluster, namespace, nodes } from "./migration_support.ts";

let cluster: MetallbCluster;

/** MetalLB's election: the lowest sha256(node + "#" + ip). */
function winnerOf(ip: string): string {
  const hash = (node: string) => createHash("sha256").update(`${node}#${ip}`).digest("hex");
  return nodes.toSorted((a, b) => (hash(a) < hash(b) ? -1 : 1))[0] ?? "";
}

const shadowUser = `system:serviceaccount:${namespace}:metallb-shadow`;
const codes = (findings: readonly Finding[]) => findings.map(({ code }) => code);
/** By this account; every verb that it used. */
const verbsOf = (user: string) =>
  [...new Set(cluster.requests.filter((one) => one.user === user).map(({ verb }) => verb))].sort();

beforeEach(async () => {
  cluster = await MetallbCluster.start();
  // As MetalLB assigned them: not the lowest, and one from a pool with restrictions.
  for (const [name, ip, pool] of [
    ["web", "192.168.1.247", "first"],
    ["dns", "192.168.1.241", "first"],
    ["mail", "192.168.2.7", "second"],
  ] as const) {
    await cluster.service(name);
    await cluster.assign(name, ip, pool, winnerOf(ip));
  }
});

afterEach(() => cluster?.stop());

describe("metallb check upgrade", () => {
  test("nothing needs action, and only get and list are used", async () => {
    const client = await cluster.connect(await cluster.account("upgrader", ["system:masters"]));
    const findings = await checkUpgrade(client, namespace);
    expect(findings.filter((each) => severityOf(each) === "act")).toEqual([]);
    expect(findings).toContainEqual({ code: "service.ok", values: { count: 3 } });
    expect(findings).toContainEqual({ code: "config.ok", values: { count: 3 } });
    expect(codes(findings)).toContain("metallb.version");
    expect(verbsOf("upgrader")).toEqual(["get", "list"]);
  });

  test("the exit code is 0 if nothing needs action, and 1 otherwise", async () => {
    const kubeconfig = await cluster.account("admin", ["system:masters"]);
    const run = async (...more: string[]) => {
      const child = Bun.spawn([...metallbCommand, "check", "upgrade", "--kubeconfig", kubeconfig, ...more], {
        stdout: "pipe",
        stderr: "pipe",
        env: { PATH: process.env.PATH ?? "", LANG: "C" },
      });
      return { text: await new Response(child.stdout).text(), code: await child.exited };
    };
    const [fine, elsewhere] = await Promise.all([run("--json"), run("--namespace", "default")]);
    expect(fine.code).toBe(0);
    expect(JSON.parse(fine.text)).toMatchObject({ namespace, counts: { act: 0 } });
    expect(elsewhere.code).toBe(1);
    expect(elsewhere.text).toContain(
      "✗ must act  metallb: no MetalLB in namespace default, but in metallb-system",
    );
  }, 60_000);

  test("objects that cannot be read are named, and the check continues", async () => {
    const client = await cluster.connect(await cluster.account("nobody"));
    const findings = await checkUpgrade(client, namespace);
    const unread = findings.filter(({ code }) => code === "unread.refused").map(({ values }) => values.what);
    expect(unread).toContain("services");
    expect(unread).toContain("customresourcedefinitions");
    expect(codes(findings)).toContain("config.unread");
    expect(codes(findings)).not.toContain("metallb.absent");
    expect(codes(findings)).not.toContain("service.ok");
  });
});

describe("metallb controller --shadow", () => {
  test("the shadow follows MetalLB, reports where it would differ, and writes nothing", async () => {
    // It has the rights of the example's Roles, which allow no write.
    await cluster.applyRights(`${import.meta.dir}/../../docs/examples/migration/shadow.yaml`);
    const account = await cluster.account(shadowUser);
    await cluster.account("admin", ["system:masters"]);
    const before = await cluster.versions();
    const shadow = await cluster.controller(account, {
      isShadow: true,
      // Every kind of write is triggered, and none happens.
      memberlistSecret: { secretName: "memberlist", deployment: "controller" },
      leaderElection: { leaseMs: 15_000 },
      webhooks: {
        hostname: "127.0.0.1",
        port: 0,
        serviceName: "s",
        secretName: "metallb-webhook-cert",
        policy: { minVersion: 0x0304 },
      },
    });
    const report = async (path = "shadow") => {
      const headers = { Authorization: "Bearer token-of-admin" };
      return (await fetch(`http://127.0.0.1:${shadow.port}/api/v1/${path}`, { headers })).json();
    };
    const until = (what: string, isSo: (report: ShadowReport) => boolean) =>
      eventually(what, async () => {
        const found = (await report()) as ShadowReport;
        return isSo(found) && found;
      });
    const calm = await until("it has compared", ({ comparedAt }) => comparedAt !== undefined);
    expect(calm).toMatchObject({ services: 3, changes: [], elections: 3, otherAnnouncers: [] });
    expect(await cluster.versions()).toEqual(before);

    // The page of a Service shows what MetalLB does: the address, and its announcer.
    const web = await eventually("the speakers' own words are read", async () => {
      const row = (await report("services/default/web")) as { announcers?: unknown[]; addresses?: string[] };
      return row.announcers?.length === 1 && row;
    });
    expect(web).toMatchObject({
      addresses: ["192.168.1.247"],
      announcers: [{ node: winnerOf("192.168.1.247"), protocol: "layer2" }],
    });

    // An address outside every pool, and an announcer that the election does not choose.
    const other = nodes.find((node) => node !== winnerOf("192.168.1.250"));
    for (const name of ["stray", "elsewhere"]) await cluster.service(name);
    await cluster.assign("stray", "10.9.9.9", "gone");
    await cluster.assign("elsewhere", "192.168.1.250", "first", other);
    const planted = await cluster.versions();
    const differences = await until(
      "both differences have lasted",
      ({ changes, otherAnnouncers }) => changes.length > 0 && otherAnnouncers.length > 0,
    );
    expect(differences.changes).toMatchObject([
      {
        service: "default/stray",
        kind: "moves",
        has: { addresses: ["10.9.9.9"], pool: "gone" },
        wants: { addresses: ["192.168.1.240"], pool: "first" },
        why: { text: expect.stringContaining("10.9.9.9") },
      },
    ]);
    expect(differences.otherAnnouncers).toMatchObject([
      { service: "default/elsewhere", has: [other], wants: winnerOf("192.168.1.250") },
    ]);

    // Our controller assigns the lowest free address; existing ones stay, and the history lists them.
    expect(differences.choices).toContainEqual(
      expect.objectContaining({
        service: "default/elsewhere",
        has: { addresses: ["192.168.1.250"], pool: "first" },
      }),
    );

    expect(await cluster.versions()).toEqual(planted);
    await shadow.stop();

    // The API server checks the rights of each visitor; every other request was a read.
    const reviews = ["tokenreviews", "subjectaccessreviews"];
    const wrote = cluster.requests.filter(
      ({ user, verb, resource }) =>
        user === shadowUser && !["get", "list", "watch"].includes(verb) && !reviews.includes(resource),
    );
    expect(wrote).toEqual([]);
    expect(verbsOf(shadowUser)).toContain("watch");
    // No request was refused: the Roles are sufficient.
    expect(cluster.requests.filter(({ user, isAllowed }) => user === shadowUser && !isAllowed)).toEqual([]);
  }, 60_000);
});

describe("taking over, and going back", () => {
  test("no Service's status changes, a new Service gets an address, and MetalLB can read the result", async () => {
    const before = await cluster.held();
    const ours = await cluster.controller(await cluster.account("ours", ["system:masters"]), {});
    await cluster.service("new");
    await eventually("the new Service has an address", async () => {
      const { new: fresh } = (await cluster.held()) as { new?: { loadBalancer?: { ingress?: unknown[] } } };
      return fresh?.loadBalancer?.ingress?.length === 1;
    });
    const { new: fresh, ...others } = await cluster.held();
    expect(others).toEqual(before);
    // In MetalLB's format: an address, and its pool.
    expect(fresh).toMatchObject({
      annotations: { "metallb.io/ip-allocated-from-pool": "first" },
      loadBalancer: { ingress: [{ ip: "192.168.1.240" }] },
    });
    await ours.stop();

    // Rollback: MetalLB's controller finds every address in the status, and its pool in the annotation.
    const after = await cluster.held();
    expect(after).toEqual({ ...before, new: fresh });
    const findings = await checkUpgrade(cluster.admin, namespace);
    expect(findings.filter((each) => severityOf(each) === "act")).toEqual([]);
    expect(findings).toContainEqual({ code: "service.ok", values: { count: 4 } });
    // By the audit log, only the new Service's status and the controller's own objects were written.
    const statuses = cluster.requests.filter(
      ({ user, verb, resource }) => user === "ours" && verb === "patch" && resource === "services/status",
    );
    expect(statuses).toHaveLength(1);
  }, 60_000);
});
