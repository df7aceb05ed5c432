import type { ConfigIssue } from "#core/config/mod.ts";
import type { Fail } from "../os/scheduler.ts";
import type { Pod } from "../world/pod.ts";
import type { World } from "../world/world.ts";

/** Which of two rival pools stays is the controller's choice, but all processes have to follow it. */
export async function checkVerdict({ pods, operator }: World, fail: Fail): Promise<void> {
  const { rival } = operator.wanted;
  if (rival.size === 0) return;
  const verdicts = await Promise.all(
    pods.map(async (pod) => {
      const names = new Set((await issuesOf(pod)).map(({ name }) => name).filter((name) => rival.has(name)));
      return { pod: pod.name, rejected: [...names].sort().join() };
    }),
  );
  const [first] = verdicts;
  const other = verdicts.find(({ rejected }) => rejected !== first?.rejected);
  if (other)
    fail(
      "one-verdict",
      `${first?.pod} rejects [${first?.rejected}], ${other.pod} rejects [${other.rejected}]`,
    );
}

async function issuesOf({ component, url, api }: Pod): Promise<ConfigIssue[]> {
  const headers = api.headersFor(component);
  const get = async <T>(path: string) => (await (await fetch(`${url}${path}`, { headers })).json()) as T;
  if (component === "controller") return get("/api/v1/configuration");
  return (await get<{ issues: ConfigIssue[] }>("/api/v1/state")).issues;
}
