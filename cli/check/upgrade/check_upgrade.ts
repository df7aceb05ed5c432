import type { KubeClient } from "#k8s/mod.ts";
import { checkConfiguration } from "./configuration.ts";
import { checkProfile, checkProxy } from "./data_path.ts";
import { checkDefinitions } from "./definitions.ts";
import { readFacts, type UpgradeFacts } from "./facts.ts";
import { type Finding, finding } from "./finding.ts";
import { checkFlags, checkInstallation, checkPorts, checkRing } from "./installation.ts";
import { checkOtherBalancer } from "./other_balancer.ts";
import {
  checkFinalizers,
  checkFrr,
  checkMonitors,
  checkNeighbours,
  checkPodSecurity,
  checkWebhooks,
} from "./other_software.ts";
import { checkLimits, leastLimits } from "./resources.ts";
import { checkRights } from "./rights.ts";
import { findingTexts } from "./texts.ts";
import { checkToReceive } from "./to_receive.ts";
import { installedIn } from "./workload.ts";

/** Finds the changes when this program replaces MetalLB. Reads the cluster by get and list only. */
export async function checkUpgrade(client: KubeClient, namespace: string): Promise<Finding[]> {
  return findingsOf(await readFacts(client, namespace));
}

const order = new Map(Object.keys(findingTexts).map((code, index) => [code, index]));

/** In the order of the texts. */
export function findingsOf(facts: UpgradeFacts): Finding[] {
  const installed = installedIn(facts);
  const installation = [...checkInstallation(facts, installed)];
  const neighbours = checkNeighbours(facts, installed);
  const running = neighbours.flatMap(({ code, values }) =>
    code === "other.load-balancer" ? String(values.name) : [],
  );
  const switching = installation[0]?.code === "metallb.absent" ? [...checkOtherBalancer(facts, running)] : [];
  const unread = facts.unread.map(({ what, why }) => finding("unread.refused", { what, why }));
  if (switching.length > 0)
    return [
      ...switching,
      ...checkFinalizers(facts),
      ...checkProxy(facts),
      ...checkProfile(facts),
      ...neighbours.filter(({ code }) => code === "other.bgp"),
      ...unread,
    ];
  const found = [
    ...installation,
    ...checkDefinitions(facts),
    ...checkRights(facts, installed),
    ...checkFlags(installed),
    ...checkPorts(installed),
    ...checkLimits(installed),
    leastLimits,
    ...checkMonitors(facts, installed),
    ...checkRing(facts, installed),
    ...checkWebhooks(facts),
    ...checkFrr(facts, installed),
    ...checkToReceive(facts),
    ...checkConfiguration(facts, installed),
    ...checkProxy(facts),
    ...checkProfile(facts),
    ...neighbours,
    ...checkFinalizers(facts),
    ...checkPodSecurity(facts),
    ...unread,
  ];
  return found.sort((a, b) => (order.get(a.code) ?? 0) - (order.get(b.code) ?? 0));
}
