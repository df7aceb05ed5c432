/** A running controller behind a proxy that can lose answers or be down, and an API server that counts a user's writes. */

import { resources } from "#k8s/mod.ts";
import { ownNamespace, TestCluster } from "../../integration/controller_support.ts";
import { rbac } from "../../support/rbac.ts";

export class Site {
  /** The writes of the users, as method, path and the name of a new object. Dry runs are left out. */
  writes: string[] = [];
  /** The answer to a form waits for this, so that a second click or a refresh meets the form on its way. */
  beforeAnswer: (() => Promise<void>) | undefined;
  /** The next form is carried out, but its answer does not arrive. */
  losesAnswer = false;
  #proxy: Bun.Server<undefined>;
  #users = 0;
  readonly #expired = new Set<string>();
  readonly origin: string;

  private constructor(readonly cluster: TestCluster) {
    this.#listen(0);
    this.origin = `http://127.0.0.1:${this.#proxy.port}`;
    const answer = cluster.api.fetch;
    cluster.api.fetch = async (request, upgrade) => {
      const token = request.headers.get("Authorization")?.slice("Bearer ".length) ?? "";
      const { pathname, searchParams } = new URL(request.url);
      if (this.#expired.has(token)) request.headers.set("Authorization", "Bearer expired");
      else if (token.startsWith("user-") && request.method !== "GET" && !pathname.endsWith("reviews")) {
        const body = JSON.parse((await request.clone().text()) || "{}");
        if (!searchParams.has("dryRun") && !body.dryRun) this.writes.push(`${request.method} ${pathname}`);
      }
      return await answer(request, upgrade);
    };
  }

  static async start(): Promise<Site> {
    const cluster = await TestCluster.start();
    const { client } = cluster;
    await client.create(resources.nodes, { metadata: { name: "node1" } });
    await client.create(resources.pods, {
      metadata: {
        name: "speaker-1",
        namespace: ownNamespace,
        labels: { app: "metallb", component: "speaker" },
      },
      spec: { nodeName: "node1", containers: [{ name: "speaker", image: "none" }] },
    });
    // Without the right to delete Services, the setup does not wait for a speaker to announce its test address.
    const rules = [
      { apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "create", "patch"] },
      { apiGroups: ["", "metallb.io"], resources: ["ipaddresspools", "configmaps"], verbs: ["delete"] },
    ];
    await client.create(rbac("clusterroles", "ClusterRole"), { metadata: { name: "admins" }, rules });
    await client.create(rbac("clusterrolebindings", "ClusterRoleBinding"), {
      metadata: { name: "admins" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "admins" },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: "admins" }],
    });
    await cluster.pool("first", ["192.0.2.0/24"]);
    await cluster.startController();
    return new Site(cluster);
  }

  /** Returns a token. Each test has a user of its own, because some requests are limited for each user. */
  newUser(username = `admin-${this.#users}`): string {
    const token = `user-${++this.#users}`;
    this.cluster.api.addToken(token, { username, groups: ["admins"] });
    return token;
  }

  expire(token: string): void {
    this.#expired.add(token);
  }

  /** Closes every connection, and refuses new ones while `meanwhile` runs. */
  async whileDead(meanwhile: () => Promise<void>): Promise<void> {
    const { port } = this.#proxy;
    await this.#proxy.stop(true);
    try {
      await meanwhile();
    } finally {
      this.#listen(port);
    }
  }

  async stop(): Promise<void> {
    await this.#proxy.stop(true);
    await this.cluster.stop();
  }

  #listen(port: number): void {
    this.#proxy = Bun.serve({
      hostname: "127.0.0.1",
      port,
      idleTimeout: 0,
      fetch: (request) => this.#forward(request),
      error: () => new Response("Bad Gateway", { status: 502 }),
    });
  }

  async #forward(request: Request): Promise<Response> {
    const url = Object.assign(new URL(request.url), { port: this.cluster.controller.port });
    const { method, headers, signal } = request;
    const isForm = method === "POST";
    const sent = isForm ? { body: await request.arrayBuffer() } : { signal };
    const answer = await fetch(url, { method, headers, ...sent, redirect: "manual", decompress: false });
    if (!isForm) return answer;
    await this.beforeAnswer?.();
    if (!this.losesAnswer) return answer;
    this.losesAnswer = false;
    return new Response("Gateway Timeout", { status: 504 });
  }
}
