/** What Helm does with the ConfigMap in which the chart's Job stores its result. No Pod runs, so the test stores the results. */
import { expect, test } from "bun:test";
import { chartStatusName, connectKubernetes, resources, unappliedValuesView } from "#k8s/mod.ts";
import { recordResult } from "../../../cli/chart_job/record_result.ts";
import { helms, runHelm } from "../../helm/mod.ts";
import { missingHistory, previousRelease } from "../../released/release.ts";
import { must } from "../../support/run.ts";
import { ControlPlane, missingPrograms } from "../harness/control_plane.ts";
import { namespace, root } from "./support.ts";

const missing = ControlPlane.missing() ?? missingPrograms(...helms) ?? missingHistory();
/** The last release without the ConfigMap. */

test.skipIf(missing !== undefined).each(helms)(
  `%s upgrades from an earlier release, repeats a failed upgrade, and rolls back${missing ? `: needs ${missing}` : ""}`,
  async (program) => {
    await using plane = await ControlPlane.start();
    const { kubeconfig, layout } = plane;
    const { client } = await connectKubernetes({ kubeconfig, userAgent: "test" });
    const helm = (...args: string[]) =>
      runHelm(program, [...args, "--no-hooks", "-n", namespace, "--kubeconfig", kubeconfig]);
    const values = ["--set", "profile=recommended,configuration.layer2Addresses=192.0.2.0/28"];
    const upgrade = () => helm("upgrade", "metallb", `${root}/k8s/chart`, ...values);
    const stored = () => client.get(resources.configMaps, chartStatusName, namespace);
    const archive = `${layout.directory}/earlier.tgz`;
    await must([
      "git",
      "-c",
      `safe.directory=${root}`,
      "-C",
      root,
      "archive",
      "-o",
      archive,
      `${previousRelease}:k8s`,
      "chart",
    ]);
    await must(["tar", "-xf", archive, "-C", layout.directory]);
    await helm("install", "metallb", `${layout.directory}/chart`, "--create-namespace", ...values);

    await upgrade();
    expect(unappliedValuesView(await stored())).toEqual({ namespace });
    const { wanted } = (await stored()).data;
    await recordResult(client, namespace, wanted, "refused");
    expect((await stored()).data).toEqual({ tried: wanted, error: "refused" });

    await upgrade();
    await recordResult(client, namespace, wanted, undefined);
    expect((await stored()).data).toEqual({ wanted, tried: wanted });

    await helm("rollback", "metallb", "1");
    await expect(stored()).rejects.toThrow("not found");
  },
  300_000,
);
