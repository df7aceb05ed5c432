/*
 * The part "local-node" of the speaker. It stores what the drivers report about this node, such as its interfaces,
 * gateways and CPU limit, and provides that to the other parts.
 */

import { familyOf } from "#core/traffic/mod.ts";
import { log } from "./events.ts";
import { essentialPart, type Handlers } from "./part.ts";
import type { ProvidedValues } from "./values.ts";

const provides = [
  "interfaces",
  "kernelAnswers",
  "defaultGateways",
  "knownGateways",
  "faults",
  "cpuLimitMillicores",
  "isStopped",
] as const;
type NodeValues = { -readonly [Name in (typeof provides)[number]]: ProvidedValues[Name] };

/** Declares the speaker's feature "local-node". core/speaker/part.ts explains parts and their inputs. */
export const localNodePart = essentialPart({
  inputs: { needs: [] },
  provides,
  create: () => new LocalNode(),
});

class LocalNode {
  readonly #node: NodeValues = {
    interfaces: undefined,
    kernelAnswers: [],
    defaultGateways: [],
    knownGateways: [],
    faults: [],
    cpuLimitMillicores: undefined,
    isStopped: false,
  };

  readonly handles: Handlers = {
    interfaces: ({ interfaces }) => {
      this.#node.interfaces = interfaces;
    },
    "kernel-answers": ({ interfaces }) => {
      this.#node.kernelAnswers = interfaces;
    },
    gateways: ({ gateways }) => {
      // Network managers remove the default route when the link goes down, as it does while a router with its own switch restarts.
      const families = new Set(gateways.map(familyOf));
      const kept = this.#node.knownGateways.filter((each) => !families.has(familyOf(each)));
      this.#node.defaultGateways = gateways;
      this.#node.knownGateways = [...gateways, ...kept];
    },
    "self-check": ({ faults }) => {
      this.#node.faults = faults;
      return faults.length > 0 ? [log("warn", "the self-check fails", { faults })] : [];
    },
    "cpu-limit": ({ millicores }) => {
      this.#node.cpuLimitMillicores = millicores;
    },
    stop: () => {
      this.#node.isStopped = true;
    },
    problem: ({ message }) => [log("warn", message)],
  };

  results(): NodeValues {
    return this.#node;
  }
}
