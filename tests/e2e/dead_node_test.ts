// @lane quiet
/** docs/dead_nodes.md in the sandbox, with the fewest nodes. tests/cluster has three, and real proxies. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { eventually } from "../support/eventually.ts";
import { FailoverEnvironment } from "./failover/environment.ts";
import { missing } from "./support/cluster.ts";

const lacking = missing("nft");

describe.skipIf(lacking !== undefined)(`a dead node's Pods${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  beforeAll(async () => {
    env = await FailoverEnvironment.start(2);
  }, 90_000);
  afterAll(() => env?.stop());

  test("after `cut` every request is answered by the other node's Pod, while both are still listed as ready", async () => {
    await env.cluster.kubectl("scale", "deployment/demo", "--replicas=2");
    const { address, announcer } = await env.serve("web");
    const pods = async (): Promise<Set<string>> => {
      const { code, stdout } = await env.lan.run(
        "client",
        "curl",
        "-sfm1",
        "--fail-early",
        "-H",
        "Connection: close",
        `http://${address}/?[1-40]`,
      );
      return new Set(code === 0 ? stdout.match(/demo-[\w-]+/g) : []);
    };
    const ready = () =>
      env.cluster.kubectl(
        "get",
        "endpointslices",
        "-l",
        "kubernetes.io/service-name=web",
        "-o=jsonpath={..conditions.ready}",
      );
    await eventually("both Pods answer", async () => (await pods()).size === 2);
    await env.cluster.control({ verb: "cut", station: announcer, cut: "bridge" });
    await eventually("one Pod answers all", async () => (await pods()).size === 1);
    expect(await ready()).toBe("true true");
    await env.cluster.control({ verb: "heal", station: announcer });
    await eventually("both answer again", async () => (await pods()).size === 2);
  }, 120_000);
});
