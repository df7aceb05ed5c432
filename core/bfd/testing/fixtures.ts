import type { SteadyMs } from "#core/time/mod.ts";
import { type ControlPacket, controlPacketBytes } from "../packet.ts";
import type { BfdContext, BfdParameters, BfdSession, SessionAction, SessionEvent } from "../session.ts";
import { newSession, tick, transition } from "../transition.ts";

/** Default parameters for tests. */
export const parameters: BfdParameters = {
  desiredMinTxIntervalMs: 50,
  requiredMinRxIntervalMs: 50,
  detectMult: 3,
  isPassive: false,
  minimumTtl: 255,
  requiredMinEchoRxIntervalMs: 0,
};

/** A packet of a peer with discriminator 7, to a session with discriminator 1. */
export function packet(change: Partial<ControlPacket> = {}): ControlPacket {
  return {
    version: 1,
    diag: 0,
    state: "Down",
    poll: false,
    final: false,
    controlPlaneIndependent: false,
    authenticationPresent: false,
    demand: false,
    multipoint: false,
    detectMult: 3,
    length: controlPacketBytes,
    myDiscriminator: 7,
    yourDiscriminator: 1,
    desiredMinTxInterval: 50_000,
    requiredMinRxInterval: 50_000,
    requiredMinEchoRxInterval: 0,
    ...change,
  };
}

/** One session on a clock that the test controls; without jitter. */
export class Bench implements BfdContext {
  now: SteadyMs = 0;
  session: BfdSession;
  /** Actions since the last {@link take}. */
  readonly #actions: SessionAction[];
  readonly random = (): number => 1 - Number.EPSILON;

  constructor(change: Partial<BfdParameters> = {}) {
    const [session, actions] = newSession({ ...parameters, ...change }, 1, this);
    this.session = session;
    this.#actions = [...actions];
  }

  /** A session that is up, after the peer's Down and Init; its actions are already taken. */
  static up(change: Partial<BfdParameters> = {}, fields: Partial<ControlPacket> = {}): Bench {
    const bench = new Bench(change);
    bench.receive({ state: "Down", ...fields });
    bench.receive({ state: "Init", ...fields });
    bench.receive({ state: "Up", final: true, ...fields });
    bench.take();
    return bench;
  }

  apply(event: SessionEvent): void {
    const [session, actions] = transition(this.session, event, this);
    this.session = session;
    this.#actions.push(...actions);
  }

  receive(fields: Partial<ControlPacket>): void {
    this.apply({ type: "packet", packet: packet(fields) });
  }

  /** Moves the clock and runs what is due. */
  at(now: SteadyMs): void {
    this.now = now;
    const [session, actions] = tick(this.session, this);
    this.session = session;
    this.#actions.push(...actions);
  }

  get state() {
    return this.session.bfd.SessionState;
  }

  /** The actions since the last call. */
  take(): SessionAction[] {
    return this.#actions.splice(0);
  }

  /** The packets among them. */
  sent(): ControlPacket[] {
    return this.take().flatMap((action) => (action.type === "send" ? [action.packet] : []));
  }
}
