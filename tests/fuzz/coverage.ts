/** The files that read outside input, by what they read. */
const decoders: Readonly<Record<string, string>> = {
  "ARP and NDP": "core/l2/{arp,conflict,responder,ndp*,handover_messages}.ts",
  "delivery check": "core/delivery/{segment,messages}.ts",
  BGP: "core/bgp/{codec/*,unnumbered/router_message}.ts",
  BFD: "core/bfd/{packet,reception,echo}.ts",
  memberlist:
    "core/membership/memberlist/{encryption,fields,lzw,me[st]*,msgpack,stream,wire,wrappers,settings_file}.ts",
  ring: "core/{membership/ring/wire,membership/ring/receiver,cluster/speaker_facts,cluster/fact_lists}.ts",
  DHCP: "core/dhcp/*",
  netlink: "io/netlink_{codec,watch}.ts",
  configuration: "{core/config,core/input,core/schema,yaml,k8s/yaml,k8s/schema,cli/convert}/**",
  "objects and reviews": "{k8s/views/*,k8s/watch_stream.ts,server/webhooks/*}",
  "speaker states": "server/speaker_state.ts",
  kubeconfig: "k8s/kubeconfig.ts",
  "console forms": "server/{editor/*,routes/change.ts,routes/query.ts}",
  "the sandbox's API": "sandbox/api_server/{http,operations,patch,protobuf,schema,selectors}/**",
};

interface FileCoverage {
  readonly path: string;
  readonly lines: number;
  readonly missed: readonly number[];
}

function readLcov(report: string): FileCoverage[] {
  return report.split("end_of_record").map((record) => ({
    path: /^SF:(.*)$/m.exec(record)?.[1] ?? "",
    lines: record.match(/^DA:/gm)?.length ?? 0,
    missed: [...record.matchAll(/^DA:(\d+),0$/gm)].map(([, line]) => Number(line)),
  }));
}

export function printCoverage(lcov: string, showsMissed: boolean): void {
  const all = readLcov(lcov).filter(({ path }) => !/(fixtures|fuzz_parts|_test)\.ts$/.test(path));
  const rows = Object.entries(decoders).map(([name, pattern]) => {
    const files = all.filter(({ path }) => new Bun.Glob(pattern).match(path));
    for (const { path, missed } of files)
      if (showsMissed && missed.length > 0) console.log(`${path}: ${missed}`);
    const lines = files.reduce((sum, file) => sum + file.lines, 0);
    const reached = lines - files.flatMap(({ missed }) => missed).length;
    return [name, { lines, reached, coverage: `${Math.floor((100 * reached) / Math.max(1, lines))} %` }];
  });
  console.table(Object.fromEntries(rows));
}
