import type { SpeakerInterface, SpeakerState } from "#core/cluster/mod.ts";
import type { AnsweredInterface } from "./data_plane.ts";
import { log } from "./events.ts";
import type { Handlers, Part, View } from "./part.ts";

/** In the state, for an unusable interface. kube-ipvs0 has the addresses of all Services. */
const addressesMax = 16;

/** Shows this node, as the data plane reports it. */
export class LocalNode implements Part {
  #kernelAnswers: readonly AnsweredInterface[] = [];
  #gateways: string[] = [];

  readonly handles: Handlers = {
    gateways: ({ gateways }) => {
      this.#gateways = gateways;
    },
    "kernel-answers": ({ interfaces }) => {
      this.#kernelAnswers = interfaces;
    },
    "self-check": ({ faults }) =>
      faults.length > 0 ? [log("warn", "the self-check fails", { faults })] : [],
    problem: ({ message }) => [log("warn", message)],
  };

  report(view: View): Partial<SpeakerState> {
    return {
      interfaces: this.#interfacesView(view),
      prefixes: (view.interfaces ?? []).flatMap(({ name, prefixes = [] }) =>
        prefixes.map((prefix) => ({ interface: name, prefix })),
      ),
      gateways: this.#gateways,
    };
  }

  /** An excluded interface is listed only while the kernel answers for a Service's address on it. */
  #interfacesView(view: View): SpeakerInterface[] {
    const { interfaces = [] } = view;
    const isOfLayer2 = (address: string): boolean => view.announcements.isOfLayer2(address);
    const byName = new Map<string, SpeakerInterface>();
    for (const { name, mac, isUsable, unusable, addresses: all } of interfaces)
      byName.set(name, {
        name,
        mac,
        isUsable,
        unusable,
        addresses: isUsable ? all : all.slice(0, addressesMax),
      });
    for (const each of this.#kernelAnswers) {
      const answered = each.addresses.values().filter(isOfLayer2).take(addressesMax).toArray();
      const known = byName.get(each.name) ?? { ...each, isUsable: false, addresses: answered };
      if (answered.length > 0) byName.set(each.name, { ...known, answered });
    }
    return [...byName.values()];
  }
}
