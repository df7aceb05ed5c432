import { expect, spyOn, test } from "bun:test";
import { ENOMEM, failCalls, libc } from "#io/testing/mod.ts";
import { Problems } from "../problems.ts";
import { Echo } from "./echo.ts";

test.skipIf(process.platform !== "linux")(
  "a filter that the kernel refuses suspends Echo until the next control packet",
  () => {
    // A packet socket needs root. An unbound UDP socket takes the same filters.
    const { socket } = libc();
    using _socket = spyOn(libc(), "socket").mockImplementation(() => socket(2, 2, 0));
    using _bind = spyOn(libc(), "bind").mockReturnValue(0);
    const [problems, events] = [[], []];
    const links = new Echo(new Problems(({ message }) => problems.push(message)), () => {});
    links.setLinks([{ index: 2, name: "eth0", mac: "02:00:00:00:00:01" }], 0);
    const [first, second] = [1, 2].map((id) => ({
      discriminator: id,
      apply: ({ isOpen }) => events.push([id, isOpen]),
    }));
    const datagram = {
      interfaceIndex: 2,
      source: Uint8Array.of(192, 0, 2, 1),
      destination: Uint8Array.of(192, 0, 2, 2),
    };
    links.peerSeen(first, datagram, 0);
    {
      using _ = failCalls("setsockopt", ENOMEM);
      links.peerSeen(second, datagram, 0);
    }
    expect(events).toEqual([
      [1, false],
      [2, false],
    ]);
    expect(problems).toEqual([expect.stringContaining("ENOMEM")]);
    expect(links.sources()).toHaveLength(0);

    links.peerSeen(first, datagram, 1);
    expect(links.sources()).toHaveLength(1);
    using _ = failCalls("setsockopt", ENOMEM);
    links.forget(first, 2);
    expect(links.sources()).toHaveLength(0);
  },
);
