/** The Helm commands of docs/migration.md, there and back, and of docs/gitops.md, with Helm 3 and Helm 4, against kube-apiserver. */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ControlPlane } from "../cluster/harness/control_plane.ts";
import { documented } from "../cluster/harness/docs.ts";
import { valuesBlocks } from "../helm/documented.ts";
import { type Helm, helms, needsHelm } from "../helm/mod.ts";
import { condaProgram } from "../packages/conda.ts";
import { inTurn, isAll } from "../run_all/runs.ts";
import { must } from "../support/run.ts";

const root = join(import.meta.dir, "..", "..");
const lacking = ControlPlane.missing();
const needs = `${needsHelm}${lacking ? ` (needs ${lacking})` : ""}`;

const step = (heading: string, text?: string) => documented("docs/migration.md", heading, text);

function daemonSet(application: string, component: string): string {
  const labels = {
    "app.kubernetes.io/name": application,
    "app.kubernetes.io/instance": "{{ .Release.Name }}",
    "app.kubernetes.io/component": component,
  };
  const name = `{{ .Release.Name }}-${component}`;
  const containers = [{ name: component, image: "earlier" }];
  const template = { metadata: { labels }, spec: { serviceAccountName: name, containers } };
  const updateStrategy = {
    type: "{{ dig `speaker` `updateStrategy` `type` `RollingUpdate` .Values.AsMap }}",
  };
  const spec = { selector: { matchLabels: labels }, template, updateStrategy };
  return JSON.stringify({ apiVersion: "apps/v1", kind: "DaemonSet", metadata: { name, labels }, spec });
}

/** A release to upgrade from, with MetalLB's names: a speaker, a kind, and a subchart of which one object has no labels. */
const earlierChart: Record<string, string> = {
  "Chart.yaml": "{ apiVersion: v2, name: metallb, version: 0.16.1 }",
  "values.yaml": "{ controller: {}, speaker: {} }",
  "templates/speaker.yaml": daemonSet("metallb", "speaker"),
  "templates/pools.yaml": readFileSync(join(root, "k8s", "crds", "ipaddresspools.yaml"), "utf8"),
  "charts/frr-k8s/Chart.yaml": "{ apiVersion: v2, name: frr-k8s, version: 0.0.25 }",
  "charts/frr-k8s/templates/daemon.yaml": daemonSet("frr-k8s", "frr-k8s"),
  "charts/frr-k8s/templates/secret.yaml": "apiVersion: v1\nkind: Secret\nmetadata: { name: frr-k8s-cert }",
};

type Shell = (script: string) => Promise<string>;

/** A shell in a directory that looks like a checkout, with MetalLB's chart in `earlier`. */
function checkout(plane: ControlPlane, helm: Helm): Shell {
  const { directory } = plane.layout;
  symlinkSync(condaProgram(helm) ?? helm, join(directory, "helm"));
  for (const folder of ["k8s", "docs"]) symlinkSync(join(root, folder), join(directory, folder));
  for (const [path, text] of Object.entries(earlierChart)) {
    const file = join(directory, "earlier", path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  return (script) =>
    must(["bash", "-ec", `cd ${directory}\n${script}`], {
      timeoutMs: 120_000,
      env: { ...plane.env, PATH: `${directory}:${process.env.PATH}` },
    });
}

describe.skipIf(needs !== "").each(inTurn(helms, 0))(`an upgrade from MetalLB by %s${needs}`, (helm) => {
  let plane: ControlPlane;
  let shell: Shell;
  const ofFrr = (): Promise<string> =>
    shell(
      "kubectl -n metallb-system get daemonset/metallb-frr-k8s secret/frr-k8s-cert --ignore-not-found -o name",
    );
  const speaker = async (): Promise<unknown> =>
    JSON.parse(await shell("kubectl -n metallb-system get daemonset metallb-speaker -o json")).spec;

  beforeAll(async () => {
    plane = await ControlPlane.start();
    shell = checkout(plane, helm);
    const values = "controller.tlsMinVersion=VersionTLS12,speaker.resources.limits.memory=100Mi";
    await shell(`helm -n metallb-system install metallb ./earlier --create-namespace --set ${values}`);
  }, 180_000);
  afterAll(() => plane?.[Symbol.asyncDispose]());

  test("a plain upgrade stops; with the page's commands frr-k8s stays until the last node has moved, the values carry over, and the way back works", async () => {
    const plain = "helm -n metallb-system upgrade metallb k8s/chart";
    await expect(shell(plain)).rejects.toThrow("would delete the DaemonSet metallb-frr-k8s");
    await expect(shell(`${plain} --reuse-values`)).rejects.toThrow(
      "--reuse-values keeps the defaults of MetalLB's chart",
    );

    await shell(step("2. Save the objects", "helm") + step("Helm to Helm"));
    expect(await ofFrr()).toMatch(/metallb-frr-k8s\n.*frr-k8s-cert/);
    expect(await speaker()).toMatchObject({
      updateStrategy: { type: "OnDelete" },
      template: { spec: { containers: [{ resources: { limits: { memory: "100Mi" } } }] } },
    });
    for (const kind of ["servicel2statuses", "configurationstates"]) {
      const account = "system:serviceaccount:metallb-system:metallb-speaker";
      expect(await shell(`kubectl auth can-i watch ${kind}.metallb.io -A --as ${account}`)).toContain("yes");
    }
    await shell(step("5. Clean up", "helm"));
    expect(await ofFrr()).toBe("");
    expect(await speaker()).toMatchObject({ updateStrategy: { type: "RollingUpdate" } });
    expect(JSON.stringify(await speaker())).toContain('"NET_ADMIN"');
    expect(await shell("cat metallb-values.yaml")).toMatch(/profile: recommended.*memory: 100Mi/s);

    for (const [text, type] of [
      ["OnDelete", "OnDelete"],
      ["kubectl delete", "RollingUpdate"],
    ]) {
      await shell(
        `METALLB_VERSION=0.16.1\n${step("Go back with Helm", text).replace("metallb/metallb", "./earlier")}`,
      );
      expect(await speaker()).toMatchObject({
        updateStrategy: { type },
        template: { spec: { containers: [{ image: "earlier" }] } },
      });
    }
    expect(await shell("helm -n metallb-system get values metallb")).not.toContain("profile");
  }, 180_000);
});

// Flux does not run here. Helm makes its upgrade, and the release's Secret is moved to where Flux would keep it.
if (isAll)
  test.skipIf(needs !== "")(
    `the steps for Flux find a release with another name in another namespace${needs}`,
    async () => {
      await using plane = await ControlPlane.start();
      const shell = checkout(plane, "helm4");
      const release = "metallb-system-metallb";
      const ofFlux = (text: string) => documented("docs/gitops.md", "Migrate with Flux", text);
      const moveRelease = (from: string, to: string) =>
        shell(`kubectl -n ${from} get secrets -l owner=helm -o yaml | sed 's/namespace: ${from}$/namespace: ${to}/' > stored.yaml
        kubectl -n ${from} delete secrets -l owner=helm && kubectl create -f stored.yaml`);
      await shell(`kubectl create namespace flux-system
      helm -n metallb-system install ${release} ./earlier --create-namespace`);
      await moveRelease("metallb-system", "flux-system");
      expect(await shell("helm list -n metallb-system -q")).toBe("");

      await shell(documented("docs/gitops.md", "If the tool already manages MetalLB"));
      const row = (await shell(ofFlux("get secrets"))).trim().split("\n")[1].split(/ +/);
      await shell(`STORAGE=${row[0]} RELEASE=${row.at(-1)}\n${ofFlux("get manifest")}`);

      await moveRelease("flux-system", "metallb-system");
      const values = JSON.stringify(valuesBlocks("docs/gitops.md").at(-1));
      await shell(`helm -n metallb-system upgrade ${release} k8s/chart -f - <<< '${values}'`);
      const strategies = "-o=jsonpath='{range .items[*]}{.metadata.name} {.spec.updateStrategy.type} {end}'";
      expect(await shell(`kubectl -n metallb-system get daemonsets ${strategies}`)).toBe(
        `${release}-frr-k8s RollingUpdate ${release}-speaker OnDelete `,
      );
      const account = `system:serviceaccount:metallb-system:${release}-speaker`;
      expect(
        await shell(`kubectl auth can-i watch servicel2statuses.metallb.io -A --as ${account}`),
      ).toContain("yes");
    },
    180_000,
  );
