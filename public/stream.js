// Reads /events, which sends the names of changed topics. Runs in the worker that all tabs share, or in the tab itself.

/** The server writes at least every 10 s; after this much silence the connection counts as lost. */
const silenceMaxMs = 25_000;
const retryMinMs = 500;
const retryMaxMs = 15_000;

/** One connection to /events, reopened when it breaks. */
globalThis.EventStream = class EventStream {
  #lastId = "";
  #abort;
  #wasLive = false;
  #heardAt = 0;

  /** `onEvent` gets each topic; `onState` gets "live", "lost", or "ended" when the session is over, and when data last came. */
  constructor(workerUrl, onEvent, onState) {
    // The console may be under a sub-path.
    this.url = new URL("../events", new URL(workerUrl, location.href));
    this.onEvent = onEvent;
    this.onState = onState;
  }

  get isOpen() {
    return this.#abort !== undefined;
  }

  async open() {
    if (this.#abort) return;
    const abort = new AbortController();
    this.#abort = abort;
    for (let failures = 0; !abort.signal.aborted; ) {
      const startedAt = Date.now();
      const end = await this.#read(abort.signal).catch(() => "lost");
      if (abort.signal.aborted) return;
      this.onState(end, this.#heardAt);
      if (end === "ended") break;
      failures = Date.now() - startedAt > retryMaxMs ? 1 : failures + 1;
      const pauseMs = Math.min(retryMaxMs, retryMinMs * 2 ** (failures - 1)) * (0.75 + Math.random() / 2);
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
    if (this.#abort === abort) this.#abort = undefined;
  }

  /** The server sends the events missed meanwhile when the stream opens again. */
  close() {
    this.#abort?.abort();
    this.#abort = undefined;
  }

  async #read(closed) {
    const silence = new AbortController();
    let timer;
    const restartTimer = () => {
      clearTimeout(timer);
      timer = setTimeout(() => silence.abort(), silenceMaxMs);
    };
    restartTimer();
    try {
      const answer = await fetch(this.url, {
        headers: { "HX-Request-Type": "partial", ...(this.#lastId && { "Last-Event-ID": this.#lastId }) },
        cache: "no-store",
        redirect: "manual",
        signal: AbortSignal.any([closed, silence.signal]),
      });
      // A proxy's login has ended. If the proxy never lets the stream through, a reload would not help.
      const isTurnedAway = this.#wasLive && (answer.status === 403 || answer.type === "opaqueredirect");
      if (answer.status === 401 || isTurnedAway) {
        this.#wasLive = false;
        return "ended";
      }
      if (!answer.ok) return "lost";
      this.#wasLive = true;
      this.onState("live");
      let rest = "";
      for await (const text of chunks(answer.body.pipeThrough(new TextDecoderStream()))) {
        restartTimer();
        this.#heardAt = Date.now();
        const events = (rest + text).split("\n\n");
        rest = events.pop();
        for (const event of events) this.#dispatch(event);
      }
      return "lost";
    } finally {
      clearTimeout(timer);
    }
  }

  #dispatch(event) {
    const fields = Object.fromEntries(event.split("\n").map((line) => line.split(/: ?/, 2)));
    if (fields.id) this.#lastId = fields.id;
    if (fields.event) this.onEvent(fields.event);
  }
};

/** Some browsers cannot iterate over a stream. */
async function* chunks(stream) {
  const reader = stream.getReader();
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    yield value;
  }
}
