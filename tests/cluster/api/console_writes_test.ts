/** Rights, conflicts and errors of the console's forms, with the answers of a real API server. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { grantsOf } from "#controller/console/user_access.ts";
import { type RunningController, runController } from "#controller/mod.ts";
import { connectKubernetes, resources } from "#k8s/mod.ts";
import { FormClient } from "../../console/form_client.ts";
import { eventually } from "../../support/eventually.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { addressOf, createService, installDefinitions, logLevel, namespace, pool } from "./support.ts";

const lacking = ControlPlane.missing();
setDefaultTimeout(180_000);

describe.skipIf(lacking !== undefined)(`the console's forms${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let plane: ControlPlane;
  let controller: RunningController;
  const users: Record<string, FormClient> = {};
  const kubectl = (line: string) => plane.kubectl(...line.split(" "));
  const editor = "/configuration/edit/IPAddressPool/first";

  beforeAll(async () => {
    plane = await ControlPlane.start();
    await installDefinitions(plane);
    await plane.tryKubectl(["create", "-f", "-"], pool("first", "192.0.2.0/28"));
    await plane.tryKubectl(["create", "-f", "-"], pool("other", "192.0.2.16/28"));
    await plane.tryKubectl(["create", "-f", "-"], pool("spare", "192.0.2.32/28"));
    await createService(plane, "web");
    await kubectl("create clusterrole reader --verb=get,list --resource=services,ipaddresspools");
    await kubectl("create clusterrole first --verb=patch --resource=ipaddresspools --resource-name=first");
    await kubectl("create clusterrole owner --verb=get,list,patch --resource=services");
    controller = await runController({
      ...{ kubeconfig: plane.kubeconfig, namespace, logLevel, version: "test", loadBalancerClass: "" },
      ...{ hostname: "127.0.0.1", port: 0, podName: "controller" },
    });
    await eventually("web has an address", () => addressOf(plane, "web"));
    /** Roles, each for the cluster or in a namespace. */
    const bindings = {
      admin: [["cluster-admin"]],
      reader: [["reader"]],
      local: [["reader"], ["cluster-admin", namespace]],
      named: [["reader"], ["first", namespace]],
      tenant: [["owner", "default"]],
    };
    for (const [user, roles] of Object.entries(bindings)) {
      await kubectl(`create serviceaccount ${user}`);
      for (const [role, place] of roles) {
        const binding = place ? `rolebinding -n ${place}` : "clusterrolebinding";
        await kubectl(`create ${binding} ${user} --clusterrole=${role} --serviceaccount=default:${user}`);
      }
      const token = (await kubectl(`create token ${user}`)).trim();
      users[user] = await FormClient.login(`http://127.0.0.1:${controller.port}`, token);
    }
  });
  afterAll(async () => {
    await controller?.stop();
    await plane?.[Symbol.asyncDispose]();
  });

  test.each([
    ["/pools/first", "Edit: first", ["admin", "local", "named"]],
    ["/pools/other", "Edit: other", ["admin", "local"]],
    ["/pools/first", "Delete: first", ["admin", "local"]],
    ["/services/default/web", "Keep this address", ["admin", "tenant"]],
  ])("%s has %s for those who may", async (path, control, allowed) => {
    const offered: string[] = [];
    for (const [name, user] of Object.entries(users)) {
      if ((await user.open(path)).html.includes(control)) offered.push(name);
    }
    expect(offered).toEqual(allowed);
  });

  test("a RoleBinding gives no right on Nodes", async () => {
    const connection = await connectKubernetes({
      userAgent: "test",
      kubeconfig: plane.kubeconfig,
      namespace,
    });
    const mayDrain = async (user: string) => {
      const grants = await grantsOf(
        connection.as((await kubectl(`create token ${user}`)).trim()),
        undefined,
        { Node: resources.nodes },
      );
      return grants.some(({ verbs }) => verbs.includes("patch"));
    };
    expect([await mayDrain("admin"), await mayDrain("local")]).toEqual([true, false]);
  });

  test("other fields merge, and the same field is a conflict that names kubectl", async () => {
    const open = await users.admin.open(editor);
    await kubectl(
      `patch ipaddresspool first -n ${namespace} --type=merge -p {"spec":{"addresses":["192.0.2.0/29"]}}`,
    );
    const conflict = await users.admin.preview(open, { "spec/addresses": "192.0.2.0/30" });
    expect(conflict.text).toContain("kubectl-patch changed");
    await users.admin.save(open, { "spec/autoAssign": "false" });
    const spec = JSON.parse(await kubectl(`get ipaddresspool first -n ${namespace} -o=jsonpath={.spec}`));
    expect(spec).toMatchObject({ addresses: ["192.0.2.0/29"], autoAssign: false });
  });

  test("what the schema refuses is at its field", async () => {
    const open = await users.admin.open("/configuration/new/BFDProfile");
    const refused = await users.admin.preview(open, {
      "metadata/name": "fast",
      "spec/detectMultiplier": "1000",
    });
    expect(refused.html).toContain('id="field-spec-detectMultiplier-error"');
  });

  test("the preview of a deletion deletes nothing, and only the version that was read is deleted", async () => {
    const change = JSON.stringify({ what: "delete", target: { kind: "IPAddressPool", name: "spare" } });
    const preview = await users.admin.open("/preview", { change });
    const { client } = await connectKubernetes({
      userAgent: "test",
      kubeconfig: plane.kubeconfig,
      namespace,
    });
    const late = client.remove(resources.ipAddressPools, "spare", namespace, { resourceVersion: "1" });
    expect(await late.catch(({ reason }) => reason)).toBe("Conflict");
    expect((await users.admin.apply(preview)).status).toBe(303);
    expect(await kubectl(`get ipaddresspools -n ${namespace} -o=name`)).not.toContain("spare");
  });
});
