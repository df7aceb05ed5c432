// @lane cluster
/** The controllers' own objects block neither a drain nor an update. */
import { expect, test } from "bun:test";
import { until } from "./harness/client.ts";
import { nodes } from "./harness/plan.ts";
import { untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, system } from "./harness/shared.ts";

const controllers = "component=controller";
const secret = "secret/metallb-webhook-cert";

function untilCertificateIsTrusted(): Promise<unknown> {
  return until("the API server trusts the Secret's authority", async () => {
    const authority = await system("get", secret, "-o=jsonpath={.data.ca\\.crt}");
    const trusted = await system("get", "validatingwebhookconfigurations", "-o=jsonpath={..caBundle}");
    return authority !== "" && trusted.includes(authority);
  });
}

/** kubectl cordons all nodes first, so no evicted controller gets a successor. */
async function evictAllControllers(): Promise<void> {
  afterTest(() => cluster.kubectl("uncordon", ...nodes));
  await cluster.kubectl("drain", ...nodes, `--pod-selector=${controllers}`, "--timeout=90s");
}

onCluster("the controllers", { rights: "profile", objects: [], proxyMode: "iptables" }, () => {
  test("can be drained although no node is left for them, and start again without their Secret", async () => {
    await evictAllControllers();
    expect(await system("get", "pods", "-l", controllers, "-o=jsonpath={.items[*].spec.nodeName}")).toBe("");
    await system("delete", secret);
    await cluster.kubectl("uncordon", ...nodes);
    await untilRolledOut();
    await untilCertificateIsTrusted();
  });

  test("replace a deleted certificate, so that an update ends", async () => {
    await system("delete", secret);
    await untilCertificateIsTrusted();
    await system("rollout", "restart", "deployment/controller");
    await untilRolledOut();
  });
});
