import {
  type Family,
  familyBits,
  formatAddress,
  formatPrefix,
  type IpAddress,
  type Prefix,
  parseAddress,
  parsePrefix,
  prefixContains,
} from "#core/net/mod.ts";
import { type FieldError, invalid, isHeadless, type ServiceSpec } from "#k8s/built_in/mod.ts";
import { StatusError } from "../../status_error.ts";
import { needsClusterIp, needsHealthCheckPort, needsNodePorts } from "./strategy.ts";

const firstNodePort = 30_000;
const lastNodePort = 32_767;

/** One family's clusterIPs. */
class AddressBlock {
  readonly #used = new Set<string>();
  readonly #size: bigint;
  #next: bigint;

  constructor(readonly prefix: Prefix) {
    this.#size = 1n << BigInt(familyBits(prefix.address.family) - prefix.length);
    // KEP-3070: the lower end is for addresses that users choose, such as .10 for DNS.
    this.#next = reservedLowerEnd(this.#size);
  }

  has(address: IpAddress): boolean {
    return this.#used.has(formatAddress(address));
  }

  /** The next free address in turn, so that a released one is not used again at once; undefined when full. */
  pick(): IpAddress | undefined {
    const { family, value } = this.prefix.address;
    for (let tried = 0n; tried < this.#size && this.#used.size < Number(this.#size) - 2; tried++) {
      const offset = (this.#next + tried) % this.#size;
      if (offset === 0n || (offset === this.#size - 1n && family === "ipv4")) continue;
      const address = { family, value: value + offset };
      if (this.has(address)) continue;
      this.#next = offset;
      return address;
    }
    return undefined;
  }

  take(address: IpAddress): void {
    this.#used.add(formatAddress(address));
  }

  release(address: IpAddress): void {
    this.#used.delete(formatAddress(address));
  }
}

function reservedLowerEnd(size: bigint): bigint {
  const wanted = size / 16n;
  return wanted < 16n ? 1n : wanted > 256n ? 256n : wanted;
}

/**
 * ClusterIPs and node ports in use. `pick…` only proposes: {@link take} and {@link release} record the values
 * of stored Services, so a refused or dry-run request leaves nothing behind.
 */
export class ServiceAllocator {
  readonly #blocks: readonly AddressBlock[];
  readonly #nodePorts = new Map<string, number>();
  #nextNodePort = firstNodePort;

  /** One or two prefixes, `10.96.0.0/12` or `10.96.0.0/12,fd00:96::/108`; the first family is the cluster's primary. */
  constructor(serviceCidr: string) {
    this.#blocks = serviceCidr.split(",").map((text) => {
      const prefix = parsePrefix(text.trim());
      if (prefix === undefined) {
        throw new Error(`serviceCidr: "${text}" is not a prefix such as 10.96.0.0/12`);
      }
      return new AddressBlock(prefix);
    });
  }

  /** Families of the cluster, the primary one first. */
  get families(): Family[] {
    return this.#blocks.map((block) => block.prefix.address.family);
  }

  /** The first address of the range, which is the API server's own. */
  firstAddress(): string {
    const { family, value } = (this.#blocks[0] as AddressBlock).prefix.address;
    return formatAddress({ family, value: value + 1n });
  }

  pickAddress(family: Family): string | undefined {
    const address = this.#block(family)?.pick();
    return address && formatAddress(address);
  }

  /** Why the address cannot be used, worded like the API server. */
  addressProblem(text: string): string | undefined {
    const address = parseAddress(text);
    const block = address && this.#block(address.family);
    if (address === undefined || block === undefined || !prefixContains(block.prefix, address)) {
      const ranges = this.#blocks.map((each) => formatPrefix(each.prefix)).join(", ");
      return `failed to allocate IP ${text}: the provided IP (${text}) is not in the valid range. The range of valid IPs is ${ranges}`;
    }
    return block.has(address) ? `failed to allocate IP ${text}: provided IP is already allocated` : undefined;
  }

  /** A free node port; `taken` are ports that the same request already got. Undefined if all are used. */
  pickNodePort(taken: ReadonlySet<number>): number | undefined {
    for (let tried = 0; tried <= lastNodePort - firstNodePort; tried++) {
      const port = this.#nextNodePort;
      this.#nextNodePort = port === lastNodePort ? firstNodePort : port + 1;
      if (!this.#isNodePortUsed(port) && !taken.has(port)) return port;
    }
    return undefined;
  }

  nodePortProblem(port: number, protocol: string): string | undefined {
    if (port < firstNodePort || port > lastNodePort) {
      return `provided port is not in the valid range. The range of valid ports is ${firstNodePort}-${lastNodePort}`;
    }
    return this.#nodePorts.has(`${protocol}/${port}`) ? "provided port is already allocated" : undefined;
  }

  take({ addresses, nodePorts }: Holdings): void {
    for (const text of addresses) this.#withAddress(text, (block, address) => block.take(address));
    for (const key of nodePorts) this.#nodePorts.set(key, (this.#nodePorts.get(key) ?? 0) + 1);
  }

  release({ addresses, nodePorts }: Holdings): void {
    for (const text of addresses) this.#withAddress(text, (block, address) => block.release(address));
    for (const key of nodePorts) {
      const count = (this.#nodePorts.get(key) ?? 0) - 1;
      if (count > 0) this.#nodePorts.set(key, count);
      else this.#nodePorts.delete(key);
    }
  }

  #block(family: Family): AddressBlock | undefined {
    return this.#blocks.find((block) => block.prefix.address.family === family);
  }

  #withAddress(text: string, act: (block: AddressBlock, address: IpAddress) => void): void {
    const address = parseAddress(text);
    const block = address && this.#block(address.family);
    if (address !== undefined && block !== undefined) act(block, address);
  }

  #isNodePortUsed(port: number): boolean {
    return ["TCP", "UDP", "SCTP"].some((protocol) => this.#nodePorts.has(`${protocol}/${port}`));
  }
}

/** The clusterIPs and node ports of one Service; ports as `TCP/30080`. */
export interface Holdings {
  readonly addresses: readonly string[];
  readonly nodePorts: readonly string[];
}

/** Fills in missing families, clusterIPs and ports; `held` are those of the stored version. */
export function allocate(
  spec: ServiceSpec,
  allocator: ServiceAllocator,
  held: ServiceSpec | undefined,
): FieldError[] {
  const errors: FieldError[] = [];
  if (needsClusterIp(spec)) {
    errors.push(...chooseFamilies(spec, allocator));
    if (errors.length === 0) errors.push(...allocateAddresses(spec, allocator, held));
  }
  return [...errors, ...allocatePorts(spec, allocator, held)];
}

function chooseFamilies(spec: ServiceSpec, allocator: ServiceAllocator): FieldError[] {
  const cluster: string[] = allocator.families.map((family) => (family === "ipv4" ? "IPv4" : "IPv6"));
  const requested = spec.ipFamilies ?? [];
  const fromAddresses = (spec.clusterIPs ?? []).flatMap((address) => {
    const family = parseAddress(address)?.family;
    return family === undefined ? [] : [family === "ipv4" ? "IPv4" : "IPv6"];
  });
  for (const [index, family] of requested.entries()) {
    if (!cluster.includes(family)) {
      return [invalid(`spec.ipFamilies[${index}]`, family, "not configured on this cluster")];
    }
  }
  spec.ipFamilyPolicy ??=
    requested.length > 1 || fromAddresses.length > 1 ? "RequireDualStack" : "SingleStack";
  if (spec.ipFamilyPolicy === "RequireDualStack" && cluster.length < 2) {
    return [
      invalid(
        "spec.ipFamilyPolicy",
        spec.ipFamilyPolicy,
        "this cluster is not configured for dual-stack services",
      ),
    ];
  }
  const wanted = spec.ipFamilyPolicy === "SingleStack" ? 1 : Math.min(2, cluster.length);
  const chosen = [...new Set([...fromAddresses, ...requested, ...cluster])].slice(0, wanted);
  spec.ipFamilies = chosen;
  return [];
}

function allocateAddresses(
  spec: ServiceSpec,
  allocator: ServiceAllocator,
  held: ServiceSpec | undefined,
): FieldError[] {
  if (isHeadless(spec)) {
    spec.clusterIPs = ["None"];
    spec.clusterIP = "None";
    return [];
  }
  const errors: FieldError[] = [];
  const requested = spec.clusterIPs ?? [];
  spec.clusterIPs = (spec.ipFamilies ?? []).map((name, index) => {
    const address = requested[index];
    if (address !== undefined && address !== "") {
      const problem = held?.clusterIPs?.includes(address) ? undefined : allocator.addressProblem(address);
      if (problem !== undefined) errors.push(invalid("spec.clusterIPs", [address], problem));
      return address;
    }
    const picked = allocator.pickAddress(name === "IPv6" ? "ipv6" : "ipv4");
    if (picked === undefined) throw rangeIsFull("failed to allocate a serviceIP: range is full");
    return picked;
  });
  spec.clusterIP = spec.clusterIPs[0] ?? "";
  return errors;
}

function allocatePorts(
  spec: ServiceSpec,
  allocator: ServiceAllocator,
  held: ServiceSpec | undefined,
): FieldError[] {
  const errors: FieldError[] = [];
  const ports = spec.ports ?? [];
  const heldPorts = new Set((held?.ports ?? []).map(({ nodePort, protocol }) => `${protocol}/${nodePort}`));
  const taken = new Set(ports.flatMap(({ nodePort }) => (nodePort ? [nodePort] : [])));
  for (const [index, port] of ports.entries()) {
    if (port.nodePort) {
      if (heldPorts.has(`${port.protocol}/${port.nodePort}`)) continue;
      const problem = allocator.nodePortProblem(port.nodePort, port.protocol ?? "TCP");
      if (problem !== undefined)
        errors.push(invalid(`spec.ports[${index}].nodePort`, port.nodePort, problem));
    } else if (needsNodePorts(spec)) {
      // One number for a port's TCP and UDP, as the real allocator assigns it.
      const twin = ports.find((other) => other !== port && other.port === port.port && other.nodePort);
      const picked = twin?.nodePort ?? allocator.pickNodePort(taken);
      if (picked === undefined) throw rangeIsFull("failed to allocate a nodePort: range is full");
      port.nodePort = picked;
      taken.add(picked);
    }
  }
  if (needsHealthCheckPort(spec)) {
    if (!spec.healthCheckNodePort) {
      const picked = allocator.pickNodePort(taken);
      if (picked === undefined) throw rangeIsFull("failed to allocate a nodePort: range is full");
      spec.healthCheckNodePort = picked;
    } else if (spec.healthCheckNodePort !== held?.healthCheckNodePort) {
      const problem = allocator.nodePortProblem(spec.healthCheckNodePort, "TCP");
      if (problem !== undefined) {
        errors.push(invalid("spec.healthCheckNodePort", spec.healthCheckNodePort, problem));
      }
    }
  }
  return errors;
}

function rangeIsFull(why: string): StatusError {
  return new StatusError(500, "InternalError", `Internal error occurred: ${why}`);
}
