/** What the chart makes of the values `profile` and `configuration`. */

import { describe, expect, test } from "bun:test";
import { join } from "node:path";
import { memoryRecommendedMi } from "#core/cluster/mod.ts";
import { checkManifests } from "../../cli/check/check_manifests.ts";
import { netAdminFlags, speakerFlags } from "../../cli/parts/speaker_flags.ts";
import { documents, hasHelm, helms, needsHelm, renderChart, runHelm } from "../helm/mod.ts";

const chart = join(import.meta.dir, "..", "..", "k8s", "chart");
const render = (values) => renderChart({ chart, release: "metallb", namespace: "metallb-system", values });
const template = (values, ...flags) =>
  runHelm("helm4", ["template", "metallb", chart, "-f", "-", ...flags], JSON.stringify(values));
const workloads = (objects) => objects.filter(({ kind }) => kind === "Deployment" || kind === "DaemonSet");
const configuration = { layer2Addresses: "192.0.2.0/28" };

describe.skipIf(!hasHelm)(`the chart's values${needsHelm}`, () => {
  test("the notes know every key, and name an object that is left out", async () => {
    expect((await render({ configuration })).notes).not.toContain("do nothing");
    expect((await render({ configuration: { l2Advertisements: { everything: null } } })).notes).toMatch(
      /everything: .*write {}/,
    );
  });

  test.each([
    [{}, [undefined, false, false]],
    [{ profile: "recommended" }, [2, true, true]],
    [
      {
        profile: "recommended",
        speaker: { netAdmin: false },
        controller: { replicas: 3, markDeadPods: false },
      },
      [3, false, false],
    ],
    [
      { profile: "recommended", controller: { history: { persistence: { enabled: true } } } },
      [undefined, true, true],
    ],
  ])("%j gives replicas, NET_ADMIN and the right to mark: %j", async (values, expected) => {
    const { objects } = await render(values);
    const rights = ['"NET_ADMIN"', '"pods/status"'].map((right) => JSON.stringify(objects).includes(right));
    expect([objects.find(({ kind }) => kind === "Deployment").spec.replicas, ...rights]).toEqual(expected);
  });

  test.each([
    ["1.30.0", null, [true, true, true]],
    ["1.30.0", false, [false, false, false]],
    ["1.29.9", null, [false, false, false]],
    ["1.29.9", true, [true, true, false]],
  ])(
    "on Kubernetes %s, the recommended settings with markDeadPods %j give pods/status, the flag and the policy: %j",
    async (version, markDeadPods, expected) => {
      const values = { profile: "recommended", controller: { markDeadPods } };
      const text = await template(values, "--kube-version", version);
      const parts = ["pods/status", "METALLB_MARK_DEAD_PODS", "kind: ValidatingAdmissionPolicy"];
      expect(parts.map((part) => text.includes(part))).toEqual(expected);
    },
  );

  test.each([
    ["podMonitor", "PodMonitor/metallb-controller"],
    ["serviceMonitor", "Service/metallb-controller-monitor-service"],
  ])(
    "with history on a volume the profile has a second controller without it, which a %s finds",
    async (monitor, finder) => {
      const { objects } = await render({
        profile: "recommended",
        controller: { history: { persistence: { enabled: true } } },
        networkpolicies: { enabled: true },
        prometheus: { rbacPrometheus: false, [monitor]: { enabled: true } },
      });
      const pods = objects.filter(({ kind }) => kind === "Deployment").map(({ spec }) => spec.template);
      const have = (text: string) => pods.map((pod) => JSON.stringify(pod).includes(text));
      expect(have("history")).toEqual([true, false]);
      for (const text of ["MARK_DEAD_PODS", "OTHER_REPLICAS", "podAntiAffinity"])
        expect(have(text)).toEqual([true, true]);
      const selectedBy = (name: string) => {
        const { spec } = objects.find(({ kind, metadata }) => `${kind}/${metadata.name}` === name);
        const labels = (spec.podSelector ?? spec.selector).matchLabels ?? spec.selector;
        return pods.map(({ metadata }) => Bun.deepMatch(labels, metadata.labels));
      };
      for (const name of [
        finder,
        "NetworkPolicy/metallb-controller",
        "PodDisruptionBudget/metallb-controller",
      ])
        expect(selectedBy(name), name).toEqual([true, true]);
      for (const name of ["Deployment/metallb-controller", "Service/metallb-console"])
        expect(selectedBy(name), name).toEqual([true, false]);
      expect(selectedBy("Deployment/metallb-standby")).toEqual([false, true]);
    },
  );

  test.each([
    ["1.27.0", {}, { maxUnavailable: "100%", unhealthyPodEvictionPolicy: "AlwaysAllow" }],
    ["1.25.0", { maxUnavailable: 1 }, { maxUnavailable: 1 }],
  ])(
    "on Kubernetes %s, the disruption budget %j becomes %j",
    async (version, podDisruptionBudget, expected) => {
      const text = await template({ controller: { podDisruptionBudget } }, `--kube-version=${version}`);
      const { spec } = documents(text).find(({ kind }) => kind === "PodDisruptionBudget");
      expect(spec).toEqual({ ...expected, selector: expect.anything() });
    },
  );

  test.each([0, 2_000_000])("MetalLB 0.16.2's numbers arrive as %d", async (number) => {
    const { objects } = await render({
      controller: { revisionHistoryLimit: number },
      speaker: { revisionHistoryLimit: number, gratuitousARPInterval: number },
    });
    expect(workloads(objects).map(({ spec }) => spec.revisionHistoryLimit)).toEqual([number, number]);
    expect(JSON.stringify(objects)).toContain(`"--gratuitous-arp-interval=${number}"`);
  });

  describe.each([
    ["takeoverDelay", speakerFlags.takeoverDelayMs],
    ["standInTime", speakerFlags.standInMs],
    ["gratuitousRefresh", speakerFlags.gratuitousRefresh],
    ["keepConnections", netAdminFlags.keepConnectionsMs],
    ["resetDelay", netAdminFlags.resetDelayMs],
  ])("the duration speaker.%s", (key, { flag, parse }) => {
    const [name] = flag.split(" ");
    const passed = (text: string): string[] =>
      documents(text)
        .find(({ kind }) => kind === "DaemonSet")
        .spec.template.spec.containers[0].args.filter((each: string) => each.startsWith(`${name}=`));

    test.each([...helms])(
      "passes the number 0 to the speaker, from a file and from --set of %s",
      async (helm) => {
        const args = ["template", "metallb", chart];
        const fromFile = await runHelm(helm, [...args, "-f", "-"], `speaker: { ${key}: 0 }`);
        const fromSet = await runHelm(helm, [...args, "--set", `speaker.${key}=0`]);
        expect([fromFile, fromSet].map(passed)).toEqual([[`${name}=0`], [`${name}=0`]]);
        expect(Number(parse("0"))).toBe(0);
      },
    );

    test("passes no flag without a value, and refuses another number because it has no unit", async () => {
      for (const value of ["", null])
        expect(passed(await template({ speaker: { [key]: value } }))).toEqual([]);
      await expect(template({ speaker: { [key]: 30 } })).rejects.toThrow(key);
    });
  });

  test("the images in a copy of MetalLB's values.yaml mean our default, but a mirror of them is refused", async () => {
    const copy = (host: string) => ({
      controller: { image: { repository: `${host}/metallb/controller`, tag: null } },
      speaker: { image: { repository: `${host}/metallb/speaker`, tag: null }, gratuitousARPInterval: null },
    });
    const { objects, notes } = await render(copy("quay.io"));
    expect(workloads(objects)).toEqual(workloads((await render({})).objects));
    expect(notes).toContain("speaker.image.repository");
    await expect(render(copy("mirror.example"))).rejects.toThrow("MetalLB's own image");
  });

  test("only a CPU limit lengthens a probe's short timeout", async () => {
    const probes = { livenessProbe: { timeoutSeconds: 1 }, readinessProbe: { timeoutSeconds: 20 } };
    const { objects } = await render({
      speaker: { ...probes, resources: { limits: { cpu: "100m" } } },
      controller: { ...probes, resources: null },
    });
    const timeouts = workloads(objects)
      .map(({ spec }) => spec.template.spec.containers[0])
      .map(
        (each) => `${each.name} ${each.livenessProbe.timeoutSeconds} ${each.readinessProbe.timeoutSeconds}`,
      );
    expect(timeouts.sort()).toEqual(["controller 1 20", "speaker 10 20"]);
  });

  test.each([
    ["controller", "", memoryRecommendedMi.controller],
    ["speaker", "", memoryRecommendedMi.speaker],
    ["speaker", "recommended", memoryRecommendedMi.speaker],
  ])("the notes warn of a %s with profile %p below %dMi", async (part, profile, minimumMi) => {
    const notesAt = async (memory: string | number) =>
      (await render({ profile, [part]: { resources: { limits: { memory } } } })).notes;
    expect(await notesAt(`${minimumMi}M`)).toMatch(new RegExp(`WARNING: ${part}.* at least ${minimumMi}Mi`));
    expect(await notesAt(minimumMi * 2 ** 20)).not.toContain("WARNING");
  });

  test("a password is only in a Secret, and nothing is a hook or waits for an address", async () => {
    const bgpPeers = { router: { myASN: 1, peerASN: 2, peerAddress: "192.0.2.99", password: "hunter2" } };
    const console = { service: { type: "LoadBalancer" } };
    const text = await template({ configuration: { bgpPeers }, console });
    const having = documents(text).filter((each) => JSON.stringify(each).includes("hunter2"));
    expect(having.map(({ kind }) => kind)).toEqual(["Secret"]);
    expect(text).not.toMatch(/kind: Job|\/hook/);
  });

  test("the controller gets further permissions only with the value, and only in its namespace", async () => {
    const titles = async (values) =>
      documents(await template(values)).map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    const without = await titles({});
    expect((await titles({ configuration })).filter((title) => !without.includes(title)).sort()).toEqual([
      "Role metallb-configuration",
      "RoleBinding metallb-configuration",
      "Secret metallb-values",
    ]);
  });

  test("check reads the objects of the rendered chart", async () => {
    const text = await template({ configuration: { layer2Addresses: "192.0.2.9-192.0.2.1" } });
    expect(checkManifests([{ file: "all.yaml", text }]).lines).toContainEqual(
      expect.objectContaining({ severity: "error", object: "IPAddressPool first-pool" }),
    );
  });

  test("rendering refuses wrong ranges and incomplete peers, and no right range", async () => {
    const right = ["10.0.0.0/8", "192.0.2.1 - 192.0.2.255", "fd00::/64", "fd01::1-fd01::F"];
    const wrong = ["192.168.1.240-192.168.1.2500", "10.0.0.0/33", "10.0.0.1", "fd00::/129"];
    const error = await template({
      configuration: { layer2Addresses: [...right, ...wrong], bgpPeers: { router: { myASN: 1 } } },
    }).catch(String);
    expect(error.match(/addresses\[\d|BGPPeer router/g)).toEqual([
      ...[4, 5, 6, 7].map((at) => `addresses[${at}`),
      "BGPPeer router",
    ]);
  });
});
