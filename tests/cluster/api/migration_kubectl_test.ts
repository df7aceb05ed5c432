/**
 * docs/examples/migration as an administrator applies it over an installed MetalLB, with an unmodified
 * kubectl.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { metallbController, metallbSpeaker, namespace } from "#cli/check/upgrade/testing/fixtures.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { root } from "./support.ts";

const overlay = `${root}/docs/examples/migration`;
const missing = ControlPlane.missing();
setDefaultTimeout(180_000);

describe.skipIf(missing !== undefined)(
  `the migration's manifests${missing ? `: needs ${missing}` : ""}`,
  () => {
    let plane: ControlPlane;
    const kubectl = (line: string) => plane.kubectl(...line.split(" "));
    const imageOf = (workload: string) =>
      kubectl(`-n ${namespace} get ${workload} -o jsonpath={.spec.template.spec.containers[*].image}`);

    /** Uses the API's own authorizer, for the speaker's ServiceAccount. */
    const maySpeaker = async (verb: string, resource: string, inside?: string) => {
      const flags = [
        `--as=system:serviceaccount:${namespace}:speaker`,
        inside ? `--namespace=${inside}` : "-A",
      ];
      const { stdout } = await plane.tryKubectl(["auth", "can-i", verb, resource, ...flags]);
      return { yes: true, no: false }[stdout.trim()];
    };

    beforeAll(async () => {
      plane = await ControlPlane.start();
      await kubectl(`create namespace ${namespace}`);
      for (const object of [metallbController(), metallbSpeaker()]) {
        await plane.apply(JSON.stringify(object));
      }
    });
    afterAll(() => plane?.[Symbol.asyncDispose]());

    test("shadow, controller, speakers, rollback and the removal of the old rights work in that order", async () => {
      // The webhooks' Service does not select the shadow's Pods.
      await kubectl(`apply -f ${overlay}/shadow.yaml`);
      const labels = await kubectl(
        `-n ${namespace} get deployment/metallb-shadow -o jsonpath={.spec.template.metadata.labels}`,
      );
      expect(JSON.parse(labels)).toEqual({ app: "metallb-shadow" });
      expect(await imageOf("deployment/controller")).toBe("quay.io/metallb/controller:v0.15.3");

      // The first step replaces the controller and leaves the speakers with their rights.
      await kubectl(`apply -k ${overlay} -l component!=speaker`);
      expect(await imageOf("deployment/controller")).toContain("metallb-ts");
      expect(await imageOf("daemonset/speaker")).toBe("quay.io/metallb/speaker:v0.15.3");
      // Rights that only MetalLB's speaker uses.
      expect(await maySpeaker("watch", "namespaces")).toBe(true);
      expect(await maySpeaker("list", "configmaps", namespace)).toBe(true);

      // The second step replaces the DaemonSet, and each Pod only once it is deleted.
      await kubectl(`apply -k ${overlay}`);
      expect(await imageOf("daemonset/speaker")).toContain("metallb-ts");
      const strategy = await kubectl(
        `-n ${namespace} get daemonset/speaker -o jsonpath={.spec.updateStrategy.type}`,
      );
      expect(strategy).toBe("OnDelete");

      // Rollback: kubectl replace restores MetalLB's DaemonSet.
      await plane.tryKubectl(["replace", "-f", "-"], JSON.stringify(metallbSpeaker()));
      expect(await imageOf("daemonset/speaker")).toBe("quay.io/metallb/speaker:v0.15.3");

      // The last step removes the rights of MetalLB's speakers.
      await kubectl(`delete -f ${overlay}/rights.yaml`);
      expect(await maySpeaker("watch", "namespaces")).toBe(false);
      expect(await maySpeaker("watch", "nodes")).toBe(true);
    });
  },
);
