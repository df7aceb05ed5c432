/**
 * The least that any speaker on Bun has to do: it answers probes, and watches Services, EndpointSlices and
 * ServiceL2Statuses. Of each object it keeps the name and the version.
 */
const [unix = "", server, ca = "", namespace] = process.argv.slice(2);
const paths = [
  "api/v1/services",
  "apis/discovery.k8s.io/v1/endpointslices",
  `apis/metallb.io/v1beta1/namespaces/${namespace}/servicel2statuses`,
];

async function watch(path: string): Promise<void> {
  const versions = new Map<string, number>();
  const init = { headers: { Authorization: "Bearer speaker" }, tls: { ca }, timeout: false };
  const { ok, status, body } = await fetch(`${server}/${path}?watch=true`, init);
  if (!ok || !body) throw new Error(`Cannot watch ${path}: status ${status}`);
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of body) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines.filter(Boolean)) {
      const { name, resourceVersion } = JSON.parse(line).object.metadata;
      versions.set(name, Number(resourceVersion));
    }
  }
}

Bun.serve({ unix, fetch: () => new Response("ok") });
await Promise.all(paths.map(watch));

export {};
