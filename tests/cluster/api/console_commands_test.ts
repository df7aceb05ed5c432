/** The commands that the console shows, pasted into a cluster that already has objects of the same names. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { openConsole } from "../../console/client.ts";
import { makeWorld } from "../../console/world/mod.ts";
import { run } from "../../support/run.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { installDefinitions } from "./support.ts";

setDefaultTimeout(180_000);
const lacking = ControlPlane.missing();
const namespace = "edge";

async function commandOn(path: string): Promise<string> {
  const world = makeWorld({ nodes: 3, pools: 0, poolSize: 0, services: 0, peers: 0 });
  const client = openConsole(world, { installation: { namespace, name: "metallb" } });
  if (path !== "/login") await client.logIn();
  const [, escaped] = (await (await client.get(path)).text()).match(/>(kubectl [^<]*)</);
  return escaped.replaceAll("&lt;", "<").replaceAll("&#39;", "'").replaceAll("&amp;", "&");
}

describe.skipIf(lacking !== undefined)(
  `the console's commands${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    let plane: ControlPlane;
    const kubectl = (...args: string[]) => plane.kubectl("-n", namespace, ...args);
    const paste = async (path: string) =>
      run(["sh", "-c", await commandOn(path)], { env: plane.env, timeoutMs: 120_000 });
    beforeAll(async () => {
      plane = await ControlPlane.start();
      await installDefinitions(plane);
      await kubectl("create", "namespace", namespace);
    });
    afterAll(() => plane?.[Symbol.asyncDispose]());

    test.each([
      ["/pools", "l2advertisement/example", { ipAddressPools: ["production"] }],
      ["/bgp", "bgppeer/router", { peerAddress: "192.0.2.1" }],
    ])(
      "the example on %s creates %s in our namespace, and never overwrites it",
      async (path, object, spec) => {
        expect((await paste(path)).code).toBe(0);
        await kubectl("patch", object, "--type=merge", "-p", JSON.stringify({ spec }));
        expect((await paste(path)).stderr).toContain("already exists");
        expect(JSON.parse(await kubectl("get", object, "-o=json")).spec).toMatchObject(spec);
      },
    );

    test("the login page binds a new account, and gives an existing account no further rights", async () => {
      expect((await paste("/login")).code).toBe(0);
      await kubectl("delete", "clusterrolebinding/metallb-console");
      expect((await paste("/login")).code).toBe(0);
      expect(await kubectl("get", "clusterrolebindings", "-o=name")).not.toContain("metallb");
    });

    test("the command to drain a node works if the node has the annotation with another value", async () => {
      const metadata = { name: "node1", annotations: { "metallb.io/drain": "false" } };
      await plane.apply(JSON.stringify({ apiVersion: "v1", kind: "Node", metadata }));
      await paste("/speakers/node1");
      expect(await kubectl("get", "node/node1", "-o=yaml")).toContain('metallb.io/drain: "true"');
    });
  },
);
