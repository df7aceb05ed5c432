/* The speaker's part that knows whether the speaker is in safe mode (docs/safe_mode.md). */
import { nodesWithOlderSpeakers, type SpeakerState } from "#core/cluster/mod.ts";
import { log } from "./events.ts";
import { essentialPart, type Handlers, type Inputs, type ViewOf, type Yields } from "./part.ts";

const inputs = { needs: ["nodeFacts"] } as const satisfies Inputs;
type SafeModeView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "safe-mode". core/speaker/part.ts explains parts and their inputs. */
export const safeModePart = essentialPart({ inputs, provides: ["isSafeMode"], create: () => new SafeMode() });

class SafeMode {
  #isRequested = false;
  #olderSpeakers: string[] = [];
  #isOn = false;

  readonly handles: Handlers<SafeModeView> = {
    "safe-mode": ({ isOn }, view) => {
      this.#isRequested = isOn;
      return this.decide(view);
    },
  };

  results(): { isSafeMode: boolean } {
    return { isSafeMode: this.#isOn };
  }

  report(): Partial<SpeakerState> {
    return { olderSpeakers: this.#olderSpeakers.length > 0 ? this.#olderSpeakers : undefined };
  }

  *decide({ nodeFacts }: SafeModeView): Yields {
    const olderSpeakers = nodesWithOlderSpeakers(nodeFacts);
    this.#olderSpeakers = olderSpeakers;
    const isOn = this.#isRequested || olderSpeakers.length > 0;
    if (isOn === this.#isOn) return;
    this.#isOn = isOn;
    yield isOn ? log("warn", "safe mode is on", this.report()) : log("info", "safe mode is off");
    yield { do: "set-safe-mode", isOn };
  }
}
