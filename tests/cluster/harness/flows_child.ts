/**
 * See `LineProcess`. The first line is a {@link Plan}, and its answer says whether all flows are open. The second ends them, and gets
 * {@link Flows} for each address. A flow is kept if it receives something after that. The line "exit" has no answer.
 */
import { createSocket } from "node:dgram";
import { connect } from "node:net";

export interface Plan {
  readonly addresses: readonly string[];
  readonly port: number;
  /** How many flows of each kind except `late` are opened to each address. */
  readonly count: number;
  readonly patienceMs: number;
}

/** `late` is like `idle`, but two more begin each second. */
export const flowKinds = ["download", "upload", "push", "idle", "late", "udp"] as const;
export type FlowKind = (typeof flowKinds)[number];
/** A UDP flow is cut if its Pod changes. A flow hangs if it gets neither data nor an error. */
export type Outcome = "kept" | "cut" | "hangs";
export type Flows = Record<FlowKind, Outcome[]>;

/** Undefined if it did not open. */
type Opening = Promise<{ outcome: Promise<Outcome> } | undefined>;

const openingMs = 5_000;
/** Ends before TCP repeats a SYN. */
const lateOpeningMs = 900;
const lateEveryMs = 500;
const lateMax = 600;
const uploaded = `${"x".repeat(16_000)}?`;
const end = Promise.withResolvers<void>();
let isOver = false;

if (import.meta.main) await main();

async function main(): Promise<void> {
  let all: Record<string, Opening[]>[] | undefined;
  for await (const line of console) {
    if (!line) continue;
    if (line === '"exit"') break;
    if (all) {
      isOver = true;
      end.resolve();
      console.log(JSON.stringify(await Promise.all(all.map(outcomesOf))));
    } else {
      const plan: Plan = JSON.parse(line);
      all = plan.addresses.map((host) => openAll(host, plan));
      console.log(`${(await Promise.all(all.flatMap(Object.values).flat())).every(Boolean)}`);
    }
  }
  process.exit();
}

function openAll(host: string, plan: Plan): Record<string, Opening[]> {
  const open = (kind: FlowKind): Opening =>
    kind === "udp" ? openUdp(host, plan) : openTcp(kind, host, plan);
  const late: Opening[] = [];
  setInterval(() => !isOver && late.length < lateMax && late.push(open("late")), lateEveryMs);
  return Object.fromEntries(
    flowKinds.map((kind) => [
      kind,
      kind === "late" ? late : Array.from({ length: plan.count }, () => open(kind)),
    ]),
  );
}

async function outcomesOf(openings: Record<string, Opening[]>): Promise<Flows> {
  const flows = {} as Flows;
  for (const kind of flowKinds)
    flows[kind] = await Promise.all(
      (await Promise.all(openings[kind])).flatMap((flow) => flow?.outcome ?? []),
    );
  return flows;
}

async function openTcp(kind: FlowKind, host: string, { port, patienceMs }: Plan): Opening {
  // An error is followed by "close".
  const socket = connect({ host, port })
    .on("error", () => {})
    .resume();
  const next = (event: string, limitMs: number): Promise<Outcome> =>
    new Promise((resolve) => {
      const finish = (outcome: Outcome): void => {
        clearTimeout(timer);
        socket.off(event, kept).off("close", cut);
        resolve(outcome);
      };
      const kept = (): void => finish("kept");
      const cut = (): void => finish("cut");
      const timer = setTimeout(finish, limitMs, "hangs");
      socket.on(event, kept).on("close", cut);
      if (socket.destroyed) cut();
    });
  const follow = async (): Promise<Outcome> => {
    socket.write(kind[0]);
    if (kind === "idle" || kind === "late") await end.promise;
    for (;;) {
      const isLast = isOver;
      if (kind !== "download" && kind !== "push") socket.write(kind === "upload" ? uploaded : "?");
      const outcome = await next("data", patienceMs);
      if (isLast || outcome !== "kept") return outcome;
      if (kind === "upload") await Bun.sleep(200);
    }
  };
  if ((await next("connect", kind === "late" ? lateOpeningMs : openingMs)) === "kept")
    return { outcome: follow() };
  socket.destroy();
  return undefined;
}

function openUdp(host: string, { port, patienceMs }: Plan): Opening {
  const { promise: outcome, resolve: finish } = Promise.withResolvers<Outcome>();
  const pods = new Set<string>();
  // An ICMP error does not end a flow.
  const socket = createSocket(host.includes(":") ? "udp6" : "udp4").on("error", () => {});
  socket.connect(port, host, () => setInterval(() => socket.send("?", () => {}), 100));
  void end.promise.then(() => setTimeout(finish, patienceMs, "hangs"));
  return new Promise((resolve) => {
    setTimeout(resolve, openingMs);
    socket.on("message", (pod) => {
      pods.add(`${pod}`);
      resolve({ outcome });
      if (isOver) finish(pods.size === 1 ? "kept" : "cut");
    });
  });
}
