/** The watch follows this machine's interfaces on a real netlink socket, whose calls are made to fail. */
import { toArrayBuffer } from "bun:ffi";
import { afterEach, beforeEach, describe, expect, spyOn, test } from "bun:test";
import { ENOBUFS, ENOMEM, failCalls, libc } from "#io/testing/mod.ts";
import { InterfaceWatch } from "./interface_watch.ts";

/** Changes the NLMSG_DONE message at the end of each dump. */
function editAnswers(edit: (header: DataView) => void) {
  const { recv } = libc();
  return spyOn(libc(), "recv").mockImplementation((fd, pointer, ...rest) => {
    const length = recv(fd, pointer, ...rest);
    const view = length > 0 && new DataView(toArrayBuffer(pointer, 0, length));
    for (let at = 0; at < length; at += (view.getUint32(at, true) + 3) & ~3) {
      const isDone = view.getUint16(at + 4, true) === 3;
      if (isDone) edit(new DataView(view.buffer, at));
    }
    return length;
  });
}

/** NLM_F_DUMP_INTR */
const interruptDumps = () => editAnswers((done) => done.setUint16(6, 0x10, true));

const faults = {
  "the interfaces change during each listing": interruptDumps,
  "the request fails with ENOBUFS": () => failCalls("send", ENOBUFS),
  "the kernel answers with EBUSY": () =>
    editAnswers((done) => {
      done.setUint16(4, 2, true);
      done.setInt32(16, -16, true);
    }),
  "the kernel does not answer in time": () => spyOn(libc(), "poll").mockReturnValue(0),
};

describe.skipIf(process.platform !== "linux")("InterfaceWatch", () => {
  let watch: InterfaceWatch;
  /** Whether loopback was among the interfaces, for each change. */
  let changes: boolean[];
  let problems: string[];

  beforeEach(() => {
    [changes, problems] = [[], []];
    const report = ({ type, message }) => type === "problem" && problems.push(message);
    watch = new InterfaceWatch([], 0, report, (_, all) =>
      changes.push(all.some(({ name }) => name === "lo")),
    );
  });
  afterEach(() => watch.close());

  /** Returns the pause until the next listing. Another test may change the interfaces at this moment, so a listing can fail by itself. */
  function list(): number {
    const now = watch.nextDeadline();
    watch.tick(now);
    return watch.nextDeadline() - now;
  }

  function listUntilComplete(): void {
    for (let attempt = 0; attempt < 100; attempt++) {
      const count = changes.length;
      watch.serve(watch.nextDeadline());
      if (list() === 10_000 && changes.length > count) return;
    }
    throw new Error("No listing was complete");
  }

  test.each(Object.keys(faults))("keeps its interfaces and tries again while %s", (name) => {
    listUntilComplete();
    {
      using _ = faults[name]();
      expect(Array.from({ length: 7 }, list)).toEqual([50, 100, 200, 400, 800, 1_600, 3_200]);
    }
    expect(problems).toEqual([expect.stringContaining("Cannot list all interfaces")]);
    listUntilComplete();
    expect(changes).not.toContain(false);
  });

  test("starts with the interfaces of an interrupted listing", () => {
    using _ = interruptDumps();
    expect(list()).toBe(50);
    expect(changes.at(-1)).toBeTrue();
  });

  test.each([
    ["ENOBUFS", ENOBUFS],
    ["ENOMEM", ENOMEM],
  ])("after %s, gives up its interfaces only when it has a new list", (_, errno) => {
    listUntilComplete();
    {
      using _interrupted = interruptDumps();
      using _lost = failCalls("recv", errno, 1);
      watch.serve(0);
    }
    expect(changes).not.toContain(false);
    listUntilComplete();
    expect(changes.slice(-2)).toEqual([false, true]);
  });
});
