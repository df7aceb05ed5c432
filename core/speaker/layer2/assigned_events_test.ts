import { expect, test } from "bun:test";
import { AssignedEvents } from "./assigned_events.ts";

const web = "default/web";
const servicesOf = (actions) => [...actions].map(({ service }) => service);

test("the first announcer of a Service writes its event at once, and only once", () => {
  const events = new AssignedEvents("node1");
  expect(servicesOf(events.announces(web, undefined, 0))).toEqual([web]);
  events.incumbentChanged(web, "node1", 500);
  expect(servicesOf(events.announces(web, "node1", 600))).toEqual([]);
  expect(events.nextDeadline()).toBe(Infinity);
});

test("a speaker that restarts writes no event", () => {
  const events = new AssignedEvents("node1");
  expect(servicesOf(events.announces(web, "node1", 0))).toEqual([]);
  expect(events.nextDeadline()).toBe(Infinity);
});

test("each Service that moves to this node gets its event a second after its own move", () => {
  const events = new AssignedEvents("node1");
  expect(servicesOf(events.announces(web, "node2", 0))).toEqual([]);
  events.incumbentChanged(web, "node1", 500);
  expect(servicesOf(events.announces("default/mail", "node2", 900))).toEqual([]);

  expect(events.nextDeadline()).toBe(1_000);
  expect(servicesOf(events.tick(1_000))).toEqual([web]);
  expect(servicesOf(events.tick(1_900))).toEqual(["default/mail"]);
});

test("a replacement that is too short for the other node to notice leaves no event", () => {
  const events = new AssignedEvents("node1");
  expect(servicesOf(events.announces(web, "node2", 0))).toEqual([]);
  events.stopsAnnouncing(web);
  expect(servicesOf(events.tick(5_000))).toEqual([]);
});

test("a node that shares the addresses of a Service writes its event, although another status is newer", () => {
  const events = new AssignedEvents("node1");
  expect(servicesOf(events.announces(web, "node2", 0))).toEqual([]);
  events.incumbentChanged(web, "node3", 600);
  expect(servicesOf(events.tick(1_000))).toEqual([web]);
});

test("a node that was replaced writes its event again when it has had the Service back for a second", () => {
  const events = new AssignedEvents("node1");
  expect(servicesOf(events.announces(web, undefined, 0))).toEqual([web]);
  events.incumbentChanged(web, "node2", 1_000);
  events.incumbentChanged(web, "node1", 2_000);
  events.incumbentChanged(web, "node2", 2_500);
  expect(servicesOf(events.tick(3_000))).toEqual([]);

  events.incumbentChanged(web, "node1", 4_000);
  expect(servicesOf(events.tick(5_000))).toEqual([web]);
  expect(events.nextDeadline()).toBe(Infinity);
});
