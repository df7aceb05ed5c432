import type { ClusterState, SpeakerPodView, SpeakerRefusal, SpeakerState } from "#core/cluster/mod.ts";
import { silentSpeakers } from "#core/report/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { idleWaitSeconds } from "#server/speaker/mod.ts";
import type { Context, Runtime, Spawning } from "./context.ts";
import { lostIn, pollSpeaker, type SpeakerFetch } from "./speaker_link.ts";
import type { SpeakerToken } from "./speaker_token.ts";

const problemsMax = 16;
/** On a link that loses packets, TCP pauses for seconds, and one of the next connections usually gets through. */
const lossyGraceMs = 30_000;

interface Poll {
  readonly view: SpeakerPodView;
  readonly stop: AbortController;
  /** Aborting this controller makes the poll ask at once whether the speaker is still there. */
  doubt: AbortController;
  isLoggedSilent: boolean;
  /** When the first request since the last answer has failed. */
  failingSince?: SteadyMs;
  /** The errors since the last answer. A dead node alternates between a timeout and a failed ARP, which is no news. */
  readonly problems: Set<string>;
}

/** The limit of polls per second for all speakers together while a console is open. */
const pollsPerSecond = 20;

/** Polls every speaker for its report for as long as its Pod exists, and sends the results to the controller's event loop. */
export class SpeakerPolls {
  /** The polls, by the name of the speaker's Pod. */
  readonly #polls = new Map<string, Poll>();
  #isWatched = false;

  constructor(
    private readonly context: Runtime & Spawning & Pick<Context, "loop">,
    private readonly fetch: SpeakerFetch,
    private readonly token: SpeakerToken,
    private readonly isUrgent = false,
  ) {
    context.loop.subscribe(
      ({ event }) => event.type === "speakerPod" && this.#podChanged(event.pod, event.view),
    );
    for (const { pod } of context.loop.state.speakers.all()) this.#podChanged(pod.name, pod);
  }

  /** While a console is open, polls are short, so that a speaker that hangs shows within seconds. */
  watched(isWatched: boolean): void {
    this.#isWatched = isWatched;
    if (isWatched) for (const poll of this.#polls.values()) askAtOnce(poll);
  }

  #podChanged(pod: string, view: SpeakerPodView | undefined): void {
    const known = this.#polls.get(pod);
    if (known && known.view.podIP === view?.podIP && known.view.nodeName === view?.nodeName) return;
    known?.stop.abort();
    this.#polls.delete(pod);
    if (view?.podIP === undefined) return;
    const poll: Poll = {
      view,
      stop: new AbortController(),
      doubt: new AbortController(),
      isLoggedSilent: false,
      problems: new Set(),
    };
    this.#polls.set(pod, poll);
    const { clock, signal, spawn } = this.context;
    const polling = pollSpeaker({
      ...{ clock, fetch: this.fetch, token: this.token, podIP: view.podIP, isUrgent: this.isUrgent },
      signal: AbortSignal.any([signal, poll.stop.signal]),
      waitSeconds: () =>
        this.#isWatched
          ? Math.min(idleWaitSeconds, Math.ceil(this.#polls.size / pollsPerSecond))
          : idleWaitSeconds,
      doubt: () => poll.doubt.signal,
      answered: (state) => this.#answered(poll, state),
      refused: (why) => this.#refused(poll, why),
      silent: (problem) => this.#silent(poll, problem),
    });
    spawn(polling);
  }

  #answered(poll: Poll, state: SpeakerState): void {
    const { loop, log } = this.context;
    const pod = poll.view.name;
    if (poll.isLoggedSilent) log.info("speaker answers again", { node: state.node });
    poll.isLoggedSilent = false;
    poll.failingSince = undefined;
    poll.problems.clear();
    // A node that fails closes no connection, but the other speakers report it within a second.
    const lost = lostIn(state).difference(lostIn(loop.state.speakers.get(pod)?.state));
    if (lost.size > 0)
      for (const other of this.#polls.values()) if (lost.has(other.view.nodeName ?? "")) askAtOnce(other);
    loop.send({ type: "speakerState", pod, state });
  }

  #refused(poll: Poll, why: SpeakerRefusal): void {
    const { loop, log } = this.context;
    const { name: pod, nodeName } = poll.view;
    if (loop.state.speakers.get(pod)?.refusal === why) return;
    poll.isLoggedSilent = false;
    poll.problems.clear();
    log.warn("speaker runs, but the controller may not read its report", { node: nodeName, why });
    loop.send({ type: "speakerRefused", pod, why });
  }

  #silent(poll: Poll, problem: string): void {
    const { loop, log, clock } = this.context;
    const { name: pod, nodeName } = poll.view;
    poll.failingSince ??= clock.steady();
    if (clock.steady() < poll.failingSince + lossyGraceMs && isBehindLoss(loop.state, pod)) return;
    if (poll.isLoggedSilent && loop.state.speakers.get(pod)?.silent && poll.problems.has(problem)) return;
    if (poll.problems.size >= problemsMax) poll.problems.clear();
    poll.problems.add(problem);
    loop.send({ type: "speakerSilent", pod, problem });
    if (poll.isLoggedSilent || !silentSpeakers(loop.state).some(({ node }) => node === (nodeName ?? pod)))
      return;
    log.warn("speaker does not answer", { node: nodeName, error: problem });
    poll.isLoggedSilent = true;
  }
}

/** Whether packet loss, on the speaker's node or on the controller's, may explain a failed request while the other speakers still hear this one. */
function isBehindLoss({ speakers }: ClusterState, pod: string): boolean {
  const reports = speakers.announcers.states();
  const node = speakers.get(pod)?.node ?? "";
  return (
    reports.some((report) => report.node === node) &&
    reports.some(({ overloads, overloadedNodes }) => overloads ?? overloadedNodes) &&
    !reports.some((report) => lostIn(report).has(node))
  );
}

/** Declares every speaker unreachable after the polls have stopped, so that the last reports do not count as current. */
export function forgetReports(loop: Context["loop"]): void {
  const problem = "the controller has stopped reading the speakers' reports because of a bug";
  for (const { pod } of loop.state.speakers.all())
    loop.send({ type: "speakerSilent", pod: pod.name, problem });
}

function askAtOnce(poll: Poll): void {
  const { doubt } = poll;
  poll.doubt = new AbortController();
  doubt.abort();
}
