// @lane cluster
/** The controllers' own objects block neither a drain nor an update, and their successors know the former addresses. */
import { expect, test } from "bun:test";
import { addressesOfService, until } from "./harness/client.ts";
import { apply, metallb } from "./harness/objects.ts";
import { nodes } from "./harness/plan.ts";
import { untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, system, terminal } from "./harness/shared.ts";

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

  test("give a reinstalled Helm release its addresses, although both were replaced in between", async () => {
    using admin = terminal();
    const pool = metallb("IPAddressPool", "lan", { addresses: ["192.168.1.240-192.168.1.250"] });
    await until("the pool is accepted", () => apply(pool));
    const services = (...names: string[]) =>
      names
        .map((name) => `kubectl create service loadbalancer ${name} --tcp=80 --dry-run=client -o yaml`)
        .join("; echo ---; ");
    const install = (release: string, ...names: string[]) =>
      admin.run(`mkdir -p ${release}/templates
        echo '{apiVersion: v2, name: ${release}, version: 1.0.0}' >${release}/Chart.yaml
        { ${services(...names)}; } >${release}/templates/services.yaml
        helm install ${release} ./${release}`);
    const addresses = () => Promise.all(["dns", "shop"].map(addressesOfService));
    afterTest(() => cluster.kubectl("delete", "secrets", "-l", "owner=helm"));
    await install("application", "dns", "shop");
    const before = await addresses();

    await admin.run("helm uninstall application --wait");
    await system("delete", "pods", "-l", controllers);
    await untilRolledOut();
    await install("newcomer", "blog");
    expect(before.flat()).not.toContain((await addressesOfService("blog"))[0]);
    await install("application", "shop", "dns");
    expect(await addresses()).toEqual(before);
  });
});
