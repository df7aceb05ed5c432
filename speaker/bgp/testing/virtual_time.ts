/*
 * Helpers for tests, which run a BGP speaker on virtual time (`jest.useFakeTimers()`) against routers in memory.
 */
import { jest } from "bun:test";
import { systemClock } from "#clock/mod.ts";
import { type BgpMessage, describeMessage, type Route } from "#core/bgp/mod.ts";
import { address } from "#core/ipam/testing/mod.ts";
import { maskAddress, type Prefix } from "#core/net/mod.ts";
import { settle } from "#k8s/testing/mod.ts";
import { type BgpDependencies, BgpSpeaker, type PeerSettings } from "../mod.ts";
import type { FakeRouter } from "./fake_router.ts";

export async function pass(ms: number): Promise<void> {
  const step = 500;
  for (let at = 0; at < ms; at += step) {
    jest.advanceTimersByTime(Math.min(step, ms - at));
    await settle();
  }
}

export function peer(name: string, change: Partial<PeerSettings> = {}): PeerSettings {
  return { name, address: address("10.99.0.3"), port: 179, myASN: 64512, peerASN: 64513, ...change };
}

export function prefix(index: number): Prefix {
  return maskAddress({ family: "ipv4", value: 0x0a000000n + BigInt(index) }, 32);
}

export function prefix6(index: number): Prefix {
  return maskAddress({ family: "ipv6", value: (0x20010db8n << 96n) + BigInt(index) }, 128);
}

/** The capability of a router that keeps routes over a restart (RFC 4724 §3). */
export const keepsRoutes = {
  name: "GracefulRestart" as const,
  value: { hasRestarted: false, survivesNotification: false, restartTimeSeconds: 120, families: [] },
};

export function routes(count: number): Route[] {
  return Array.from({ length: count }, (_, index) => ({ prefix: prefix(index), communities: [] }));
}

/** A speaker whose peers all lead to the same router. */
export function speakerFor(router: FakeRouter, onChange = () => {}) {
  const log: string[] = [];
  const dependencies: BgpDependencies = {
    clock: { ...systemClock, steady: () => performance.now() },
    random: () => 0.5,
    dial: router.dial,
    listen: router.listen,
    acceptsPassword: async () => router.acceptsPassword,
    interfaceAddresses: () => router.speakerAddresses.map((address) => ({ device: "eth0", address })),
  };
  const options = {
    nodeName: "node1",
    onChange,
    log: (_: string, who: string, what: string) => log.push(`${who}: ${what}`),
  };
  return { speaker: new BgpSpeaker(options, dependencies), log };
}

export const words = (messages: readonly BgpMessage[]) => messages.map(describeMessage);
