/** Why a Service gets an address or not (core/ipam/service, core/ipam). */
export const addressesTexts = {
  "service.not-load-balancer": 'spec.type is "{type}", not LoadBalancer',
  "service.other-class": 'spec.loadBalancerClass is "{class}"; this controller serves "{served}"',
  "service.no-cluster-ip": "the Service has no clusterIP yet",
  "service.cluster-ips-malformed":
    "spec.clusterIPs is {text}; the family of the Service is known only from one address, or one IPv4 and one IPv6",
  "service.not-enough-cluster-ips":
    "spec.ipFamilyPolicy is RequireDualStack, but spec.clusterIPs is {text}; it needs one IPv4 and one IPv6",
  "service.status-malformed":
    "status.loadBalancer.ingress is {text}; allowed are one address, or one IPv4 and one IPv6",
  "service.adopting":
    "the controller has just started. It registers the addresses in use before it allocates new ones",
  "service.following": "this controller is on standby. The leader allocates addresses",
  "service.left-alone":
    "address {address} from another program stays in the status until we have an address to give",
  "service.other-addresses-asked": "the Service requests {wanted}, but has {held}",
  "service.other-pool-asked":
    'the Service requests pool "{wanted}", but its address {address} is from pool "{actual}"',
  "service.second-address-missing":
    "ipFamilyPolicy is PreferDualStack, but there is no second address beside {address}: {details}",
  "service.required-address-missing":
    "ipFamilyPolicy is RequireDualStack, but no pool can give both families. The Service keeps {address}: {details}",
  "service.pool-deleted": 'the Service has lost {address}, because pool "{pool}" was deleted',
  "service.range-removed":
    'the Service has lost {address}, because that address was removed from pool "{pool}"',
  "service.assigned": 'address {address} assigned from pool "{pool}"',
  "service.kept": 'address {address} kept, from pool "{pool}"',
  "pool.none": "no IPAddressPool is configured in the namespace of the controller",
  "pool.chosen": 'pool "{pool}" serves this Service',
  "pool.unknown": 'there is no IPAddressPool named "{pool}"; known pools: {known}',
  "pool.exhausted": 'pool "{pool}" has no free {family} address: {used} of {total} are in use',
  "pool.sharing-policy":
    'pool "{pool}" has no free address. Service {holder} has {address} with the same sharing key, but its externalTrafficPolicy or selector differs. To share, give both the policy Cluster, or both Local and the same selector',
  "pool.sharing-port":
    'pool "{pool}" has no free address. Service {holder} has {address} with the same sharing key, but uses port {port} too. To share, give them different ports',
  "pool.exhausted-kept-back":
    'pool "{pool}" has no free {family} address: {used} of {total} are in use, {reserved} are reserved for other Services or belong to nodes or routers, {cooling} cool down before they are reused',
  "pool.quota":
    'namespace "{namespace}" has used up its quota in pool "{pool}": it holds {held} of at most {limit} (metallb.io/quota-per-namespace)',
  "pool.held":
    'pool "{pool}" was rejected or is being deleted. Services keep its addresses, and no new ones are allocated',
  "pool.one-family-only":
    'pool "{pool}" has only {family} addresses free; with PreferDualStack a pool with both families comes first',
  "pool.no-family": 'pool "{pool}" has no {family} addresses',
  "pool.not-auto-assign": 'pool "{pool}" has autoAssign: false, so it serves only Services that ask for it',
  "pool.namespace-not-allowed": 'pool "{pool}" does not serve namespace "{namespace}"',
  "pool.service-not-selected": 'pool "{pool}" selects Services by labels that this one does not carry',
  "pool.all-failed": "no pool can serve this Service: {details}",
  "address.malformed": '"{text}" is not an IP address',
  "address.invisible-character":
    '"{text}" is not an IP address: there is an invisible character ({point}) in it',
  "address.look-alike": '"{text}" is not an IP address: "{character}" ({point}) should be "{plain}"',
  "address.outside-pools": "address {address} is in no IPAddressPool; known ranges: {ranges}",
  "address.other-pool":
    'address {address} belongs to pool "{actual}", but the Service asks for pool "{wanted}"',
  "address.two-pools":
    'address {first} is in pool "{firstPool}", but {second} in pool "{secondPool}"; both must come from one pool',
  "address.taken": "address {address} is held by Service {holder}",
  "address.port-taken": "address {address} cannot be shared: port {port} is used by Service {holder}",
  "address.sharing-key":
    'address {address} is held by Service {holder}, whose sharing key is "{theirs}", not "{ours}"',
  "address.sharing-policy":
    "address {address} is shared with Service {holder}, whose externalTrafficPolicy or selector differs",
  "address.egress":
    "address {address} is the egress address of Service {holder}, so no other namespace may share it",
  "address.buggy": 'address {address} ends in .0 or .255, which pool "{pool}" avoids (avoidBuggyIPs)',
  "address.excluded": 'pool "{pool}" excludes address {address} (metallb.io/exclude-addresses)',
  "address.reserved": 'pool "{pool}" reserves address {address} for {service}',
  "address.former": "the Service had address {address} before, and gets it back",
  "address.reused": "address {address} was last used by {service}, whose clients may still call it",
  "address.cooling":
    'address {address} was released less than {seconds} s ago; pool "{pool}" waits that long before it allocates it again (metallb.io/reuse-after)',
  "address.kept-excluded":
    'pool "{pool}" now excludes address {address}; the Service keeps it until it releases it',
  "address.kept-reserved":
    'pool "{pool}" reserves address {address} for {service}; this Service had it before and keeps it until it releases it',
  "address.kept-removed":
    'address {address} is no longer in pool "{pool}"; the Service keeps it because of metallb.io/on-removal: keep',
  "address.kept-pool-held":
    'address {address} is kept, although pool "{pool}" is not in effect: it was rejected, has just been deleted, or vanished together with all other pools',
  "address.family": "the Service needs {wanted}, but {address} is {actual}",
  "address.same-family":
    "both {first} and {second} are {family}; allowed are one address, or one IPv4 and one IPv6",
  "address.too-many": "{count} addresses were asked for; allowed are one, or one IPv4 and one IPv6",
  "address.two-requests":
    "both spec.loadBalancerIP and the annotation metallb.io/loadBalancerIPs are set; allowed is one of them",
  "service.external-address":
    '{address} in spec.externalIPs is an address of pool "{pool}", which does not announce external IPs; set metallb.io/external-ips: announce on the pool, or write it as metallb.io/loadBalancerIPs',
  "external.announced":
    '{address} in spec.externalIPs is announced, because pool "{pool}" has metallb.io/external-ips: announce',
  "external.no-pool":
    "{address} in spec.externalIPs is in no pool, so it is not announced; unless a node has it or a router leads to it, add it to a pool and ask for it with metallb.io/loadBalancerIPs",
  "external.other-pool":
    '{address} in spec.externalIPs is in pool "{pool}", but the Service has addresses of pool "{own}"; all must be from one pool',
  "external.reserved":
    "address {address} is in use by {service}, in spec.externalIPs or from another load balancer",
  "external.kept":
    "address {address} is also in use by {service}, in spec.externalIPs or from another load balancer; this Service had it before and keeps it",
  "service.ip-ignored":
    "spec.loadBalancerIP {address} is ignored, because the Service has metallb.io/ignore-load-balancer-ip",
  "service.ip-ignored-by-pool":
    'spec.loadBalancerIP {address} is ignored, because pool "{pool}" has metallb.io/ignore-load-balancer-ip',
  "service.fewer-addresses": "the Service now asks for {count} of each family (metallb.io/addresses)",
  "service.further-missing":
    "the Service has {has} of the {count} {family} addresses that metallb.io/addresses asks for",
  "service.leased": "address {address} is a lease of DHCP server {server}, for the MAC {mac}",
  "prefix.unknown":
    'pool "{pool}" takes its IPv6 prefix from interface {interface}, and no node has reported a usable one yet',
  "prefix.current": 'pool "{pool}" has the prefix {prefix}, from interface {interface} of the nodes',
  "prefix.changed": "the prefix on interface {interface} is now {prefix}, so {successor} replaces {address}",
  "prefix.former":
    "address {address} is in a former prefix; it is announced beside {successor} until metallb.io/prefix-grace-period ends",
  "prefix.overlap":
    'the prefix {prefix} on interface {interface} is not used, because the pool would then overlap pool "{other}"; change the ranges of one of them',
  "pool.dhcp-limit": 'pool "{pool}" takes one DHCP lease for each Service, and at most {most} in all',
  "dhcp.waiting": 'pool "{pool}" waits for a speaker to get a lease from the DHCP server on {interface}',
  "dhcp.no-answer":
    "no DHCP server offers an address on {interface} of node {node}; check that the server runs, has free addresses and accepts the MAC {mac}",
  "dhcp.refused": "DHCP server {server} refused address {address} ({message})",
  "dhcp.expired": "the lease of {address} has expired, because DHCP server {server} did not renew it",
  "dhcp.cannot-send": "node {node} cannot send DHCP requests on {interface}: {message}",
  "dhcp.address-in-use": "the DHCP server gave address {address}, which {other} uses already; it is declined",
  "dhcp.address-of-pool":
    'the DHCP server gave address {address}, which belongs to pool "{other}"; it is declined. Take the addresses of that pool out of the server\'s range',
  "dhcp.ended": 'pool "{pool}" no longer has a DHCP lease of {address}',
  "address.kept-sharing":
    "address {address} is kept for a moment, so that the Services that share it can be changed too: {details}",
  "dhcp.host-name": 'the DHCP client sends the host name "{hostName}"',
  "dhcp.host-name-taken":
    'the host name "{hostName}" of metallb.io/dhcp-host-name is not used, because Service {holder} has it; choose another',
} as const satisfies Record<string, string>;
