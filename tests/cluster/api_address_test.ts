// @lane cluster
/** docs/services.md with two real API servers, and docs/migration.md for Services of other load balancers. */
import { expect, test } from "bun:test";
import { isAll } from "../run_all/runs.ts";
import { addressesOfService, neighbourFor, until, untilAnswered, untilSaid } from "./harness/client.ts";
import { commandOf } from "./harness/control_plane.ts";
import { apply, metallb, web } from "./harness/objects.ts";
import { addressesOf, apiAddress, nodes } from "./harness/plan.ts";
import { forgetInstallation, provideImage, untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { cluster, runDuringTest, terminal } from "./harness/shared.ts";

const own = ["-n", "metallb-system"];
const control = addressesOf("control").ipv4;
const through = (...args: string[]) =>
  cluster.kubectl(`--server=https://${apiAddress}:6443`, "--request-timeout=5s", ...args);
const readyServers = () =>
  cluster.kubectl(
    "get",
    "endpointslice",
    ...own,
    "api-server-api-servers-ipv4",
    "-o=jsonpath={.endpoints[?(@.conditions.ready==true)].addresses[0]}",
  );
const status = async () => (await terminal().tryRun("metallb status")).stdout;

const written = {
  "kube-vip": ["192.168.1.241", { "kube-vip.io/loadbalancerIPs": "192.168.1.241" }],
  cilium: ["192.168.1.243", { "lbipam.cilium.io/ips": "192.168.1.243" }],
  calico: ["192.168.1.245", { "projectcalico.org/loadBalancerIPs": '["192.168.1.245"]' }],
  purelb: ["192.168.1.247", { "purelb.io/addresses": "192.168.1.247" }],
} as const;

const objects = [
  metallb("IPAddressPool", "api", { addresses: ["192.168.1.248/31"] }),
  metallb("L2Advertisement", "api", { ipAddressPools: ["api"] }),
];

async function applyExample(): Promise<void> {
  await terminal().run("kubectl apply -f docs/examples/api_server/service.yaml");
  await until("kubectl works through the address", () => through("get", "nodes"));
}

onCluster("the API server's address", { rights: "default", objects }, () => {
  test("status names an address that the certificate lacks, and a tenant gets no endpoints", async () => {
    await terminal().run("sed 's/1.249/1.248/' docs/examples/api_server/service.yaml | kubectl apply -f -");
    await terminal().run(
      "sed '/namespace:/d; /loadBalancerIPs/d' docs/examples/api_server/service.yaml | kubectl apply -f -",
    );
    await untilSaid("status", /(?=.*#api-address.missing-san)(?=.*#api-address.not-allowed)/s);
    expect(await cluster.kubectl("get", "endpointslices")).not.toContain("api-server");
    await cluster.kubectl("delete", "service", "api-server");
    await applyExample();
    await until("nothing is wrong", async () => !(await status()).includes("api-address"));
  });

  if (isAll)
    test("kubectl works through the loss of an API server's node that also announces the address", async () => {
      forgetInstallation();
      await applyExample();
      const victim = await neighbourFor(apiAddress);
      const other = nodes.find((node) => node !== victim);
      // A controller that dies too could not take the server out.
      const placed = { spec: { template: { spec: { nodeName: other } } } };
      await cluster.kubectl("patch", "deployment/controller", ...own, "-p", JSON.stringify(placed));
      await untilRolledOut();
      await runDuringTest("etcd-relay", "control", [
        "socat",
        `TCP-LISTEN:2379,bind=${control},fork,reuseaddr`,
        "TCP:127.0.0.1:2379",
      ]);
      const address = addressesOf(victim).ipv4;
      const layout = { directory: cluster.state, address, ports: { api: 6443, etcd: 2379, etcdPeer: 2380 } };
      const command = commandOf("kube-apiserver", layout).filter((flag) => !flag.startsWith("--audit"));
      await runDuringTest(
        "second-api",
        victim,
        command.map((flag) => flag.replace("127.0.0.1:2379", `${control}:2379`)),
      );
      await until("both are endpoints", async () => (await readyServers()) === `${control} ${address}`);

      // A new connection every 100 ms, for 15 s. It prints when each one began that had no answer within a second.
      const request = `curl -skm1 -o /dev/null --noproxy '*' https://${apiAddress}:6443/readyz`;
      const failures = cluster.exec(
        "client",
        "sh",
        "-c",
        `for i in $(seq 150); do (at=$(date +%s%3N); ${request} || echo $at) & sleep 0.1; done; wait`,
      );
      await cluster.stop(victim);
      const lostAt = Date.now();
      await cluster.stop("second-api");
      await until(
        "Kubernetes has noticed",
        async () => !(await cluster.kubectl("get", "endpointslices")).includes(address),
      );
      const seconds = (at: number) => ((at - lostAt) / 1_000).toFixed(1);
      const noticed = seconds(Date.now());
      const failedAt = Math.max(...(await failures).trim().split("\n").map(Number));
      console.log(`requests failed for ${seconds(failedAt)} s; Kubernetes noticed after ${noticed} s`);
      for (let count = 0; count < 5; count++) await through("get", "nodes");
      expect(await readyServers()).toBe(control);
    });

  if (isAll)
    test("the address works while the controller is away, and its endpoints go with the annotation", async () => {
      forgetInstallation();
      await applyExample();
      await cluster.kubectl("scale", "deployment/controller", ...own, "--replicas=0");
      await cluster.kubectl(
        "wait",
        "--for=delete",
        "pods",
        ...own,
        "-l",
        "component=controller",
        "--timeout=60s",
      );
      await until("kubectl works through the address", () => through("get", "nodes"));
      await cluster.kubectl("annotate", "service/api-server", ...own, "metallb.io/endpoints-from-");
      await cluster.kubectl("scale", "deployment/controller", ...own, "--replicas=1");
      await until(
        "they are gone",
        async () => !(await cluster.kubectl("get", "endpointslices", ...own)).includes("api-servers"),
      );
    });
});

if (isAll)
  onCluster("no second tool", {}, () => {
    test("Services of four other programs end with their addresses, by the objects that the check prints", async () => {
      await apply(
        web("node3"),
        ...Object.entries(written).map(([name, [, annotations]]) => ({
          ...{ apiVersion: "v1", kind: "Service", metadata: { name, annotations } },
          spec: { type: "LoadBalancer", selector: { app: "web" }, ports: [{ port: 80 }] },
        })),
      );
      const given = JSON.stringify({
        status: { loadBalancer: { ingress: [{ ip: written["kube-vip"][0] }] } },
      });
      await cluster.kubectl("patch", "service/kube-vip", "--subresource=status", "--type=merge", "-p", given);
      const { findings } = JSON.parse((await terminal().tryRun("metallb check upgrade --json")).stdout);
      const valuesOf = (code: string) =>
        findings.filter((each) => each.code === code).map(({ values }) => values);
      expect(
        Object.fromEntries(valuesOf("switch.keeps").map(({ service, wants }) => [service, wants])),
      ).toEqual(
        Object.fromEntries(Object.entries(written).map(([name, [address]]) => [`default/${name}`, address])),
      );
      await provideImage();
      await terminal().run("kubectl apply -k k8s/manifests/native");
      await untilRolledOut();
      await until("the controller has decided", async () =>
        (await cluster.kubectl("get", "events")).includes("AllocationFailed"),
      );
      expect(await addressesOfService("kube-vip")).toEqual([written["kube-vip"][0]]);
      await cluster.apply(valuesOf("switch.objects")[0].manifest);
      for (const [name, [address]] of Object.entries(written)) {
        expect(await addressesOfService(name)).toEqual([address]);
        await untilAnswered(address);
      }
    });
  });
