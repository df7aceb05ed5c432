import { expect, jest, test } from "bun:test";
import { allowSharedPort, MemoryBlock, UdpSocket } from "#io/mod.ts";
import { ENOMEM, failCalls } from "#io/testing/mod.ts";
import { Datagrams } from "./datagrams.ts";

const local = { address: "127.0.0.1", port: 0 };

/** A port on which nothing listens: that of a closed socket. */
async function deadPort(): Promise<number> {
  const gone = await Datagrams.open(local, () => {});
  const { port } = gone;
  gone.close();
  return port;
}

test("a peer that is gone costs no datagram to a peer that lives (ECONNREFUSED on Bun)", async () => {
  const dead = { address: "127.0.0.1", port: await deadPort() };
  let received = 0;
  const all = Promise.withResolvers<void>();
  const receiver = await Datagrams.open(local, () => {
    if (++received === 50) all.resolve();
  });
  const sender = await Datagrams.open(local, () => {});
  const living = { address: "127.0.0.1", port: receiver.port };
  for (let round = 0; round < 50; round++) {
    expect(sender.send(Uint8Array.of(1), dead)).toBeUndefined();
    // On loopback the ICMP error has arrived when send() returns.
    expect(sender.send(Uint8Array.of(2), living)).toBeUndefined();
  }
  await all.promise;
  expect(received).toBe(50);
  sender.close();
  receiver.close();
});

test("send() returns why a datagram cannot be sent, and does not throw", async () => {
  const sender = await Datagrams.open(local, () => {});
  expect(sender.send(new Uint8Array(70_000), { address: "127.0.0.1", port: 9 })).toBe("EMSGSIZE");
  expect(sender.send(Uint8Array.of(1), { address: "::1", port: 9 })).toBe("EAFNOSUPPORT");
  sender.close();
  expect(sender.send(Uint8Array.of(1), { address: "127.0.0.1", port: 9 })).toBe("closed");
});

test.skipIf(process.platform !== "linux")(
  "a flooded socket receives again, also if the kernel refuses its filter at first",
  async () => {
    jest.useFakeTimers();
    using _ = { [Symbol.dispose]: () => jest.useRealTimers() };
    const heard = Promise.withResolvers<void>();
    const receiver = await Datagrams.open(local, ([byte]) => byte === 2 && heard.resolve());
    const sender = await Datagrams.open(local, () => {});
    const to = { address: "127.0.0.1", port: receiver.port };
    // The count is fixed, because a timer that appears meanwhile may belong to an earlier test in this process.
    for (let count = 0; count < 5_000; count++) {
      sender.send(Uint8Array.of(1), to);
      await new Promise(setImmediate);
    }
    {
      using refusal = failCalls("setsockopt", ENOMEM);
      jest.advanceTimersByTime(1_000);
      expect(refusal.failed).toBe(1);
    }
    jest.advanceTimersByTime(1_000);
    sender.send(Uint8Array.of(2), to);
    await heard.promise;
    sender.close();
    receiver.close();
  },
);

test.skipIf(process.platform !== "linux").each(["127.0.0.1", "::1"])(
  "a socket that shares the port on %s gets only its own datagrams, and the port stays taken",
  async (address) => {
    const { promise: received, resolve } = Promise.withResolvers<number[]>();
    const first = await Datagrams.open({ address, port: 0 }, (bytes) => resolve([...bytes]));
    const endpoint = { address, port: first.port };
    allowSharedPort(first.fd);
    const second = new UdpSocket(address, first.port, { sharesPortFor: 0x0102 });
    for (const bytes of [Uint8Array.of(1, 2, 3), Uint8Array.of(1)]) first.send(bytes, endpoint);
    expect(await received).toEqual([1]);
    const into = new MemoryBlock(8).carve(8);
    expect([second.receive(into), second.receive(into)]).toEqual([3, 0]);
    await expect(Datagrams.open(endpoint, () => {})).rejects.toMatchObject({ code: "EADDRINUSE" });
    second.close();
    first.close();
  },
);
