// @lane cluster
/** From the installation by kubectl to a working address in the console, with the account that the docs make. */
import { expect, test } from "bun:test";
import { seen } from "../console/client.ts";
import { until, untilAnswered } from "./harness/client.ts";
import { drain, endDrain, metallb } from "./harness/objects.ts";
import type { NodeName } from "./harness/plan.ts";
import { consoleToken, withConsole } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { cluster, terminal } from "./harness/shared.ts";
import { expectUsualStatus } from "./harness/status.ts";
import type { Terminal } from "./harness/terminal.ts";

const origin = "http://127.0.0.1:7472";

onCluster("the first five minutes", { rights: "default" }, () => {
  let admin: Terminal;

  /** One request with the login's cookies, while the docs' `port-forward` runs. */
  const browse = (path: string, options = "") =>
    withConsole(
      admin,
      "controller",
      `curl -sSL --fail-with-body -b cookies -c cookies -H "Origin: ${origin}" ${options} "${origin}${path}"`,
    );

  test("the console suggests a free range, and makes it work after a preview; a Service answers; status and history agree", async () => {
    admin = terminal();
    const token = await consoleToken(admin);
    await expect(browse("/api/v1/services")).rejects.toThrow("error: 401");
    expect(await browse("/login", `-d token=${token}`)).toContain('href="/setup"');
    const form = await until("a speaker has asked the network", async () => {
      const html = await browse("/setup");
      return html.includes("No host answers.") && html;
    });
    expect(form).toContain('value="192.168.1.240-192.168.1.250"');
    const fields = "-d protocol=layer2 -d pool=first-pool -d addresses=192.168.1.240-192.168.1.250";
    const [, outcome] = /name="outcome" value="([^"]+)"/.exec(await browse("/setup", fields));
    const result = seen(await browse("/setup", `${fields} -d outcome=${outcome}`));
    expect(result).toContain("192.168.1.240 works");
    expect(result).toMatch(
      /port 80, through node\d, and a SYN-ACK came back.*by ARP or NDP, and node\d answered/,
    );
    expect(await cluster.kubectl("get", "services", "-A", "-o=name")).not.toContain("metallb-address-test");

    await admin.run(`kubectl create deployment metallb-demo --image=nginx:1.27-alpine
      kubectl expose deployment metallb-demo --type=LoadBalancer --port=80`);
    expect(await untilAnswered("192.168.1.240")).not.toBeEmpty();
    expect(seen(await browse("/services"))).toMatch(/metallb-demo.*192\.168\.1\.240/);
    await expectUsualStatus(admin);

    await drain("node3");
    await endDrain("node3");
    const history = await until("the history has the drain", async () => {
      const text = seen(await browse("/history"));
      return /Drain ended node3/.test(text) && text;
    });
    expect(history).toContain("Drained node3 With kubectl-annotate");
    expect(history).toContain(
      "IPAddressPool/first-pool By system:serviceaccount:metallb-system:metallb-console",
    );
  });

  // NET_BIND_SERVICE and NET_RAW are bits 10 and 13 (capability.h).
  test.each([
    ["controller", "65534", "0000000000000000"],
    ["speaker", "0", "0000000000002400"],
  ])(
    "the %s runs as user %s with the capabilities %s, and cannot write its root",
    async (part, user, capabilities) => {
      const path =
        "-o=jsonpath={.items[0].spec.nodeName} {.items[0].status.containerStatuses[0].containerID}";
      const found = await cluster.kubectl(
        "-n",
        "metallb-system",
        "get",
        "pods",
        `-l=component=${part}`,
        path,
      );
      const [node, container] = found.split(" containerd://");
      const pid = `$(ctr -n k8s.io tasks list | awk '$1 == "${container}" { print $2 }')`;
      const facts = await cluster.exec(node as NodeName, "sh", "-c", `cd /proc/${pid} && cat status mounts`);
      for (const line of [
        `Uid:\t${user}\t`,
        `CapEff:\t${capabilities}`,
        `CapBnd:\t${capabilities}`,
        "NoNewPrivs:\t1",
        "Seccomp:\t2",
      ])
        expect(facts).toContain(line);
      expect(facts).toMatch(/^\S+ \/ \S+ ro,/m);
    },
  );

  test("the API server asks the webhook, which refuses an invalid pool", async () => {
    const pool = JSON.stringify(metallb("IPAddressPool", "wrong", { addresses: ["banana"] }));
    const { stderr } = await until("the webhook refuses", async () => {
      const result = await terminal().tryRun(`kubectl apply --dry-run=server -f - <<<'${pool}'`);
      return result.code !== 0 && result;
    });
    expect(stderr).toContain('spec.addresses[0]: "banana"');
  });
});
