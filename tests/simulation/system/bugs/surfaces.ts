import type { World } from "../world/world.ts";

const paths = {
  speaker: ["/metrics", "/readyz", "/api/v1/state", "/egress/10.244.1.1"],
  controller: [
    "/metrics",
    "/readyz",
    "/?node=node3&if=fails",
    "/api/v1/history",
    "/services/default/web",
    "/speakers/node3",
  ],
};

/** Asks every process what Prometheus, the kubelet and an admin would. A bug in an optional feature must fail no such request. */
export async function useEverySurface({ api, pods, scheduler }: World): Promise<void> {
  for (const { component, url, name } of pods) {
    const headers = api.headersFor(component);
    const requests = paths[component].map((path) => [path, { headers }]);
    if (component === "speaker") requests.push(["/api/v1/probe", { headers, method: "POST", body: "{}" }]);
    for (const [path, init] of requests) {
      const { status } = await fetch(`${url}${path}`, init);
      if (status === 500) scheduler.fail("no-crash", `${name} answers ${path} with status 500`);
    }
  }
}
