/** `metallb status`, the API and the console's first page name the same findings. */
import { statusData, statusText } from "#cli/inspect/status_text.ts";
import { translatorFor } from "#cli/inspect/texts.ts";
import { readCluster } from "#controller/mod.ts";
import type { AttentionItem } from "#core/report/mod.ts";
import { problemTitle, words } from "#server/mod.ts";
import { adminToken } from "../world/api.ts";
import { processWithToken } from "../world/pod.ts";
import type { World } from "../world/world.ts";
import { difference } from "./difference.ts";

export async function checkFindings({ pods, scheduler, controlPlane }: World): Promise<void> {
  const { status, text, needsAttention } = await processWithToken("status", controlPlane, adminToken).run(
    async () => {
      const reading = await readCluster({
        namespace: "metallb-system",
        loadBalancerClass: "",
        version: "simulated",
        limitMs: 30_000,
      });
      const shown = await statusText(reading, words("en"), translatorFor({}));
      reading.close();
      return { status: statusData(reading).attention, ...shown };
    },
  );
  scheduler.trace("status", text);
  const fail = (message: string) => scheduler.fail("same-findings", message);
  if (status.length > 0 && text.includes("Nothing needs attention")) fail("status says that all is well");
  if (status.some(({ severity }) => severity === "critical") && !needsAttention) fail("status ends with 0");
  for (const { component, url, name } of pods) {
    if (component !== "controller") continue;
    const headers = { Authorization: `Bearer ${adminToken}` };
    const { attention, problems } = await (await fetch(`${url}/api/v1/overview`, { headers })).json();
    const wrong = difference(status.map(lineOf), attention.map(lineOf));
    if (wrong) fail(`compared with the API of ${name}, status ${wrong}`);
    const login = await fetch(`${url}/login?token=${adminToken}`);
    const page = await (
      await fetch(`${url}/`, { headers: { Cookie: login.headers.getSetCookie().join("; ") } })
    ).text();
    const cards = Array.from(page.matchAll(/<li data-severity="\w+">(.*?)<\/h3>/g), ([, html]) => html);
    const titles = problems.map((problem) => problemTitle(problem, words("en")));
    const shown = cards.map((html, index) => {
      const title = titles[index]?.title ?? "";
      return `${html.includes(Bun.escapeHTML(title).replace("&#x27;", "&#39;")) ? title : "?"},${/<bdi>([^<]*)/.exec(html)?.[1]}`;
    });
    const other = difference(
      shown,
      titles.map(({ title, subject }) => `${title},${subject}`),
    );
    if (attention.length > 0 && problems.length === 0) fail(`${name} has findings, but no card`);
    if (other) fail(`compared with its API, the page of ${name} ${other}`);
  }
}

/** A line for many names the oldest, and a single reading does not know which that is. */
function lineOf({ severity, kind, subject, count, why }: AttentionItem): string {
  return `${severity} ${kind} ${count > 1 ? count : subject} ${why?.code}`;
}
