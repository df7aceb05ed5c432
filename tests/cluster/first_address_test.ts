// @lane cluster
/** From an installation to a working address in the console, with the account that the docs make. */
import { expect, test } from "bun:test";
import { seen } from "../console/client.ts";
import { until, untilAnswered } from "./harness/client.ts";
import { cluster, onCluster, provideImage, step, terminal, untilRolledOut } from "./harness/shared.ts";
import { expectUsualStatus } from "./harness/status.ts";
import type { Terminal } from "./harness/terminal.ts";

const origin = "http://127.0.0.1:7472";

onCluster("the first five minutes", () => {
  let admin: Terminal;

  /** One request with the login's cookies, while the docs' `port-forward` runs. */
  const browse = (path: string, options = "") =>
    admin.run(`${step("Console", "deployment/controller").trim()} >/dev/null &
      trap "kill $!; wait" EXIT
      curl -s -o /dev/null --retry 30 --retry-delay 1 --retry-connrefused ${origin}/
      curl -sSL --fail-with-body -b cookies -c cookies -H "Origin: ${origin}" ${options} "${origin}${path}"`);

  test("the console suggests a free range, makes it work in one step, and leaves no Service", async () => {
    await provideImage();
    admin = terminal();
    await admin.run(step("kubectl", "k8s/manifests"));
    await untilRolledOut();
    const token = (await admin.run(step("Console", "create token"))).trim().split("\n").at(-1);
    expect(await browse("/login", `-d token=${token}`)).toContain('href="/setup"');
    const form = await until("a speaker has asked the network", async () => {
      const html = await browse("/setup");
      return html.includes("No host answers.") && html;
    });
    expect(form).toContain('value="192.168.1.240-192.168.1.250"');
    const result = seen(
      await browse(
        "/setup",
        "-d protocol=layer2 -d pool=first-pool -d addresses=192.168.1.240-192.168.1.250",
      ),
    );
    expect(result).toContain("192.168.1.240 works");
    expect(result).toMatch(/which is the announcer node\d.* port 80 accepts a connection from node\d/);
    expect(await cluster.kubectl("get", "services", "-A", "-o=name")).not.toContain("metallb-address-test");
  });

  test("a Service then answers the client", async () => {
    await admin.run(`kubectl create deployment metallb-demo --image=nginx:1.27-alpine
      kubectl expose deployment metallb-demo --type=LoadBalancer --port=80`);
    expect(await untilAnswered("192.168.1.240")).not.toBeEmpty();
  });

  test("status says the usual after an installation by kubectl", () => expectUsualStatus(admin));

  test("the history names the console's user, and the field manager of a drain by kubectl", async () => {
    await admin.run(
      "kubectl annotate node node3 metallb.io/drain=true && kubectl annotate node node3 metallb.io/drain-",
    );
    const history = await until("the history has the drain", async () => {
      const text = seen(await browse("/history"));
      return /Drain ended node3/.test(text) && text;
    });
    expect(history).toContain("Drained node3 with kubectl-annotate");
    expect(history).toContain(
      "IPAddressPool/first-pool by system:serviceaccount:metallb-system:metallb-console",
    );
  });
});
