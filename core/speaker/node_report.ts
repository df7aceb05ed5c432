/*
 * The part "node-report" of the speaker. It adds this node's interfaces, IPv6 prefixes and default gateways to the
 * state that the speaker reports to the controller.
 */
import type { SpeakerInterface, SpeakerState } from "#core/cluster/mod.ts";
import { type Inputs, optionalPart, type ViewOf } from "./part.ts";

/** The most addresses that are reported for an unusable interface. kube-ipvs0 has the addresses of all Services. */
const addressesMax = 16;

const inputs = {
  needs: [],
  consults: ["interfaces", "kernelAnswers", "knownGateways", "announcements", "decision"],
} as const satisfies Inputs;
type ReportView = ViewOf<typeof inputs>;

/** Declares the speaker's feature "node-report". core/speaker/part.ts explains parts and their inputs. */
export const nodeReportPart = optionalPart({ inputs, staysInSafeMode: true, create: () => new NodeReport() });

class NodeReport {
  report(view: ReportView): Partial<SpeakerState> {
    return {
      interfaces: this.#interfacesView(view),
      prefixes: (view.interfaces ?? []).flatMap(({ name, prefixes = [] }) =>
        prefixes.map((prefix) => ({ interface: name, prefix })),
      ),
      gateways: view.knownGateways,
    };
  }

  /**
   * An excluded interface is listed only while the kernel answers for a Service's address on it. The loopback is also listed with
   * other such addresses, because kube-vip and similar programs put theirs there.
   */
  #interfacesView(view: ReportView): SpeakerInterface[] {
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
    for (const each of view.kernelAnswers) {
      const answered = each.addresses.values().filter(isOfLayer2).take(addressesMax).toArray();
      const addresses =
        each.name === "lo" ? each.addresses.filter(isReachable).slice(0, addressesMax) : answered;
      const known = byName.get(each.name) ?? { ...each, isUsable: false, addresses };
      if (answered.length > 0) byName.set(each.name, { ...known, answered });
      else if (addresses.length > 0) byName.set(each.name, known);
    }
    return [...byName.values()];
  }
}

function isReachable(address: string): boolean {
  return !address.startsWith("127.");
}
