import { expect, jest, test } from "bun:test";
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
