/** The commands with which the manual removes the routes and routing rules that a speaker has left on a node. */
import { expect, onTestFinished, test } from "bun:test";
import { documented } from "../cluster/harness/docs.ts";
import { cannotRun, NetnsPair, run } from "./harness/netns_pair.ts";

const reason = cannotRun();

test.skipIf(reason !== undefined)(
  `they remove those of the speaker, and no others${reason ? `: skipped, ${reason}` : ""}`,
  () => {
    const pair = new NetnsPair("left", ["10.99.0.8/24", "fd99::8/64"], ["10.99.0.3/24", "fd99::3/64"]);
    onTestFinished(() => pair.remove());
    const onNode = (script: string) => run("ip", "netns", "exec", pair.speaker, "sh", "-ec", script);
    const add = (protocol: number) =>
      onNode(`for gateway in "-4 10.99.0.3" "-6 fd99::3"; do
      set -- $gateway
      ip $1 rule add fwmark ${protocol} table ${protocol} protocol ${protocol}
      for table in main ${protocol}; do ip $1 route add default via $2 table $table metric ${protocol} protocol ${protocol}; done
    done`);
    const listed = () => onNode("for f in -4 -6; do ip $f rule; ip $f route show table all | grep via; done");
    add(110);
    const before = listed();
    add(109);
    expect(listed()).not.toBe(before);
    // The second time finds nothing to remove.
    onNode(documented("docs/installation.md", "What can stay on the nodes").repeat(2));
    expect(listed()).toBe(before);
  },
);
