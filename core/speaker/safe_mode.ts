/* The speaker's part that knows whether the speaker is in safe mode (docs/safe_mode.md). */
import { log } from "./events.ts";
import { essentialPart, type Handlers, type Yields } from "./part.ts";

/** Declares the speaker's feature "safe-mode". core/speaker/part.ts explains parts and their inputs. */
export const safeModePart = essentialPart({
  inputs: { needs: [] },
  provides: ["isSafeMode"],
  create: () => new SafeMode(),
});

class SafeMode {
  #isOn = false;

  readonly handles: Handlers = { "safe-mode": ({ isOn }) => this.#set(isOn) };

  results(): { isSafeMode: boolean } {
    return { isSafeMode: this.#isOn };
  }

  *#set(isOn: boolean): Yields {
    if (isOn === this.#isOn) return;
    this.#isOn = isOn;
    yield isOn ? log("warn", "safe mode is on") : log("info", "safe mode is off");
    yield { do: "set-safe-mode", isOn };
  }
}
