import { expect, test } from "bun:test";
import { deserialize } from "node:v8";
import { cannotRun } from "./harness/netns_pair.ts";

const skipReason = cannotRun("conntrack");

test.skipIf(skipReason !== undefined).each([
  ["ipv4", "10.0.0."],
  ["ipv6", "fd00::"],
])(
  `5,000 %s flows of a Pod that lack its egress address are deleted, and no other${skipReason ? `: ${skipReason}` : ""}`,
  (family, network) => {
    const [pod, otherPod, node, address, server] = [1, 2, 3, 4, 5].map((host) => network + host);
    const flow = (source: string, seenAs: string, port: number) =>
      `-I -p udp -t 300 -s ${source} -d ${server} --sport ${port} --dport 53 -r ${server} -q ${seenAs} --reply-port-src 53 --reply-port-dst ${port}\n`;
    const flows = [
      flow(pod, address, 1),
      flow(otherPod, node, 2),
      ...Array.from({ length: 5_000 }, (_, at) => flow(pod, node, 3 + at)),
    ];
    const order = JSON.stringify({
      restart: { protocol: 109 },
      forget: [{ source: pod, lackingSource: { address, inside: [] } }],
    });
    const script = `conntrack --load-file -; conntrack -C; echo '${order}' | "$0" "$1" >/dev/null; conntrack -L -f ${family}`;
    const { stdout } = Bun.spawnSync(
      [
        "unshare",
        "--net",
        "bash",
        "-ec",
        script,
        process.execPath,
        `${import.meta.dir}/harness/kernel_child.ts`,
      ],
      { stdin: Buffer.from(flows.join("")) },
    );
    expect(
      stdout
        .toString()
        .match(/^5002|sport=\d+(?= dport=53 )/g)
        .sort(),
    ).toEqual(["5002", "sport=1", "sport=2"]);
  },
  60_000,
);

test.skipIf(skipReason !== undefined).each(["10.0.0.", "fd00::"])(
  `the flows of several addresses in %s are deleted and counted together${skipReason ? `: ${skipReason}` : ""}`,
  (network) => {
    const [a, b, pod, otherPod, node, client] = [1, 11, 3, 4, 5, 6].map((host) => network + host);
    const flows = [
      ["tcp --state ESTABLISHED", client, a, pod, client],
      ["tcp --state TIME_WAIT", client, a, pod, client],
      ["udp", client, a, pod, client],
      ["udp", client, b, pod, client],
      ["udp --status SEEN_REPLY", pod, client, client, a],
      ["udp", pod, client, client, a],
      // These two lack their egress address.
      ["udp", pod, client, client, node],
      ["udp", otherPod, client, client, node],
    ].map(
      ([protocol, from, to, replyFrom, replyTo], at) =>
        `-I -p ${protocol} -t 300 -s ${from} -d ${to} --sport ${at + 1} --dport 53 -r ${replyFrom} -q ${replyTo} --reply-port-src 53 --reply-port-dst ${at + 1}\n`,
    );
    const forget = [pod, otherPod].map((source) => ({ source, lackingSource: { address: a, inside: [] } }));
    const order = JSON.stringify({ restart: { protocol: 109 }, forget, count: [a, b] });
    const script = `conntrack --load-file -; echo '${order}' | "$0" "$1"`;
    const child = [process.execPath, `${import.meta.dir}/harness/kernel_child.ts`];
    const { stdout } = Bun.spawnSync(["unshare", "--net", "bash", "-ec", script, ...child], {
      stdin: Buffer.from(flows.join("")),
    });
    const { to, from } = deserialize(Buffer.from(JSON.parse(`${stdout}`), "base64")).found;
    expect(Object.fromEntries(to.counts)).toEqual({ [a]: 2, [b]: 1 });
    expect(Object.fromEntries(from.counts)).toEqual({
      [a]: { flows: 2, answered: 1 },
      [b]: { flows: 0, answered: 0 },
    });
    expect([to.entriesRead, from.entriesRead]).toEqual([6, 6]);
  },
  60_000,
);
