/** MetalLB's order of the nodes for an address. */
export function electionOrder<Name extends string>(address: string, nodes: readonly Name[]): Name[] {
  const hashOf = (node: string): string => Bun.SHA256.hash(`${node}#${address}`, "hex");
  return nodes.toSorted((a, b) => (hashOf(a) < hashOf(b) ? -1 : 1));
}
