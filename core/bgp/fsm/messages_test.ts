import { describe, expect, test } from "bun:test";
import { type BgpMessage, type Capability, ipv4Unicast, ipv6Unicast } from "../codec/mod.ts";
import { type Event, eventOfError, eventOfMessage, Journal, type Negotiated, transition } from "./mod.ts";
import { negotiate, openMessage } from "./open_check.ts";
import { context, examples, open, parameters, run, sessions } from "./testing/mod.ts";
import { withheldAfter } from "./withheld.ts";

const notification = (code: number, subcode: number, ...data: number[]) =>
  ({ type: "NOTIFICATION", code, subcode, data: Uint8Array.from(data) }) as const;
const refresh = (subtype: number) => ({ type: "ROUTE-REFRESH", ...ipv4Unicast, subtype }) as const;
const agreed = (...capabilities: Capability[]): Negotiated =>
  negotiate({ parameters: { ...parameters, extendedNextHop: true } }, 1, { ...open, capabilities });

describe("received messages", () => {
  test("each message and each decoding error is its event of RFC 4271 §8.1.5", () => {
    for (const event of Object.values(examples)) {
      if ("message" in event) expect(eventOfMessage(event.message)).toEqual(event);
      if ("error" in event) expect(eventOfError(event.error)).toEqual(event);
    }
    for (const other of [notification(2, 2), notification(3, 1)])
      expect(eventOfMessage(other).type).toBe("NotifMsg");
  });

  test("an acceptable OPEN is answered with a KEEPALIVE", () => {
    const [, actions] = transition(sessions.OpenSent, examples.BGPOpen, context);
    expect(actions).toEqual([{ type: "send", message: { type: "KEEPALIVE" } }]);
  });

  test("an UPDATE is passed on", () => {
    const [, actions] = transition(sessions.Established, examples.UpdateMsg, context);
    expect(actions).toMatchObject([{ type: "update", message: { type: "UPDATE" } }]);
  });

  test.each([true, false])("a route refresh has markers only if both sides know RFC 7313: %p", (isFramed) => {
    const capabilities: Capability[] = isFramed ? [{ name: "EnhancedRouteRefresh", value: true }] : [];
    const up = run(sessions.OpenSent, eventOfMessage({ ...open, capabilities }), examples.KeepAliveMsg);
    const actionsFor = (message: BgpMessage) => transition(up, eventOfMessage(message), context)[1];
    expect(actionsFor(refresh(0))).toMatchObject([{ type: "refresh", family: ipv4Unicast, isFramed }]);
    expect(actionsFor(refresh(1))).toEqual([]);
  });

  test.each<[Event, number[]]>([
    [examples.UpdateMsg, [2]],
    [examples.IdleHoldTimer_Expires, []],
  ])("an FSM error has the type of the unexpected message as data (RFC 6608 §4): %j", (event, data) => {
    const [next, [sent]] = transition(sessions.OpenSent, event, context);
    expect(sent).toHaveProperty("message.data", Uint8Array.from(data));
    expect(next.lastError?.text).toContain(`${event.type} in state OpenSent`);
  });

  test("the journal has the text and direction of all but KEEPALIVEs", () => {
    const journal = new Journal();
    expect(journal.entries()).toEqual([]);
    journal.record(1, "received", open);
    journal.record(2, "received", { type: "KEEPALIVE" });
    journal.recordSent(3, "UPDATE", "routes");
    expect(journal.entries()).toEqual([
      { at: 1, direction: "received", text: expect.stringMatching(/^OPEN /) },
      { at: 3, direction: "sent", text: "routes" },
    ]);
  });
});

describe("OPEN", () => {
  test("has the hold time in seconds, AS 65535 in two octets, and at most 63 characters of the host name", () => {
    const sent = openMessage({ parameters: { ...parameters, localAS: 65_535, hostName: "n".repeat(70) } }, 1);
    expect(sent).toMatchObject({ myAS: 65_535, holdTimeSeconds: 90 });
    expect(sent.capabilities).toContainEqual({ name: "Fqdn", value: { host: "n".repeat(63), domain: "" } });
  });

  test.each<[keyof Negotiated, Capability]>([
    ["fourOctetAs", { name: "FourOctetAs", value: 64513 }],
    ["extendedMessage", { name: "ExtendedMessage", value: true }],
    ["routeRefresh", { name: "RouteRefresh", value: true }],
    ["enhancedRouteRefresh", { name: "EnhancedRouteRefresh", value: true }],
  ])("%s is offered, and used only if the peer offers it too", (field, capability) => {
    expect([agreed(capability)[field], agreed()[field]]).toEqual([true, false]);
  });

  test("an extended next hop needs IPv6 next hops for IPv4 among the peer's entries (RFC 8950 §4)", () => {
    const isAgreed = (...afis: number[]): boolean =>
      agreed({ name: "ExtendedNextHop", value: afis.map((nextHopAfi) => ({ ...ipv4Unicast, nextHopAfi })) })
        .extendedNextHop;
    expect([isAgreed(1, 2), isAgreed(1)]).toEqual([true, false]);
  });

  test("a family that only this side offers is not listed as common", () => {
    const dual = { parameters: { ...parameters, families: [ipv4Unicast, ipv6Unicast] } };
    expect(negotiate(dual, 1, open).capabilities).toEqual(negotiate({ parameters }, 1, open).capabilities);
  });

  test("an IPv6 session does not fall back to IPv4 when its capabilities are refused", () => {
    const offer = { parameters: { ...parameters, families: [ipv6Unicast] }, withheld: "all" as const };
    expect(() => negotiate(offer, 1, open)).toThrow("Unsupported Capability");
  });

  test.each([
    ["lan", "spine.lan"],
    ["", "spine"],
  ])("the peer's host name with domain %p is %p", (domain, name) => {
    expect(agreed({ name: "Fqdn", value: { host: "spine", domain } }).peerHostName).toBe(name);
  });

  test.each([
    [{ holdTimeSeconds: 1 }, "Unacceptable Hold Time"],
    [{ bgpIdentifier: 0 }, "the identifier is 0.0.0.0"],
    [{ bgpIdentifier: 1 }, "identifier equals ours"],
  ])("%j of an internal peer is refused (RFC 4271 §6.2)", (change, text) => {
    const internal = { parameters: { ...parameters, localAS: 64513 } };
    expect(() => negotiate(internal, 1, { ...open, ...change })).toThrow(text);
  });
});

describe("refused capabilities (RFC 5492 §3)", () => {
  test("the error names those that the next OPEN leaves out", () => {
    const next = run(sessions.OpenSent, eventOfMessage(notification(2, 7, 2, 0, 200, 0, 6, 0)));
    expect(next.withheld).toEqual([2, 6]);
    expect(next.lastError?.text).toEndWith("without capabilities 2, 6");
  });

  test.each([
    ["the session was up", sessions.Established, notification(2, 4)],
    ["it is a Cease with the same subcode", sessions.OpenSent, notification(6, 4)],
    ["none was offered", { ...sessions.OpenSent, withheld: "all" as const }, notification(2, 4)],
    ["the list is cut off", sessions.OpenSent, notification(2, 7, 2, 9)],
  ])("none is left out if %s", (_, session, message) => {
    expect(withheldAfter(session, message)).toBeUndefined();
  });
});
