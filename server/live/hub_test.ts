import { describe, expect, jest, onTestFinished, test } from "bun:test";
import { type Topic, topics } from "#core/report/shapes/mod.ts";
import { Hub, type Poke } from "./hub.ts";

function start() {
  let now = 1_000_000;
  let change: (topic: Topic) => void = () => {};
  const hub = new Hub({ subscribe: (listener) => (change = listener) }, () => now);
  const listen = (lastEventId?: string) => {
    const pokes: Poke[] = [];
    const stop = hub.listen((poke) => pokes.push(poke), lastEventId);
    return { pokes, stop, names: () => pokes.map((poke) => poke.name) };
  };
  return {
    hub,
    listen,
    change: (topic: Topic) => change(topic),
    pass: (ms: number) => {
      now += ms;
    },
  };
}

describe("Hub", () => {
  test("sends every change to all listeners, with increasing ids", () => {
    const { change, listen } = start();
    const [one, two] = [listen(), listen()];
    change("pools");
    change("bgp");
    expect(one.names()).toEqual(["pools", "bgp"]);
    expect(two.pokes).toEqual(one.pokes);
    const numbers = one.pokes.map((poke) => Number(poke.id.split(".")[1]));
    expect(numbers).toEqual([1, 2]);
    one.stop();
    two.stop();
  });

  test("sends a topic's first change at once, and combines those of the next second", () => {
    jest.useFakeTimers();
    onTestFinished(() => jest.useRealTimers());
    const { change, listen } = start();
    const { names, stop } = listen();
    for (const topic of ["pools", "pools", "bgp", "pools"]) change(topic);
    jest.advanceTimersByTime(999);
    expect(names()).toEqual(["pools", "bgp"]);
    jest.advanceTimersByTime(1);
    change("pools");
    expect(names()).toEqual(["pools", "bgp", "pools"]);
    jest.advanceTimersByTime(5_000);
    change("pools");
    expect(names()).toHaveLength(5);
    stop();
  });

  test("a stream that returns gets exactly what it missed", () => {
    const { change, listen, pass } = start();
    const first = listen();
    change("pools");
    first.stop();
    pass(60_000);
    change("services");
    change("layer2");
    const again = listen(first.pokes[0]?.id);
    expect(again.names()).toEqual(["services", "layer2"]);
    const upToDate = listen(again.pokes[1]?.id);
    expect(upToDate.names()).toEqual([]);
    again.stop();
    upToDate.stop();
  });

  test("after a restart of the server a stream gets all topics", () => {
    const { listen } = start();
    for (const id of ["other-run.5", "nonsense", ""]) {
      const stream = listen(id);
      expect(stream.names()).toEqual([...topics]);
      stream.stop();
    }
  });

  test("a new page gets the changes since it was rendered", () => {
    const { change, listen, pass } = start();
    change("bgp");
    pass(11_000);
    change("pools");
    pass(2_000);
    const page = listen();
    expect(page.names()).toEqual(["pools"]);
    page.stop();
  });

  test("limits the number of listeners", () => {
    const { hub, listen } = start();
    const streams = Array.from({ length: 1_000 }, () => listen());
    expect(hub.isFull).toBe(true);
    for (const stream of streams) stream.stop();
    expect(hub.isFull).toBe(false);
  });
});
