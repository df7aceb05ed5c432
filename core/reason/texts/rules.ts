/** Why a configuration object is rejected (core/config). The path of the field is printed before the message. */
export const ruleTexts = {
  "rule.field-type": "{value} is not an object",
  "rule.field-type-2": "{value} is not text",
  "rule.field-type-3": "{value} is neither true nor false",
  "rule.field-type-4": "null is not an object",
  "rule.field-type-5": "{value} is not a list",
  "rule.field-range": "{value} is not a whole number from {min} to {max}",
  "rule.field-missing": "it is missing",
  "rule.list-duplicate": '"{text}" is already in {path}[{first}]; each entry may appear once',
  "rule.name-missing": "the object has no name",
  "rule.name-duplicate": 'there is another {kind} "{name}"',
  "rule.object-too-many": "there are {count} objects of this kind; {objectsMax} are supported",
  "rule.selector-duplicate": "this selector is the same as {path}[{first}]; each may appear once",
  "rule.selector-duplicate-2": "this expression is the same as {path}[{first}]; each may appear once",
  "rule.selector-operator": '"{operator}" is not an operator; allowed are {operators}',
  "rule.selector-values": "operator {operator} needs some values, but {count} are given",
  "rule.selector-no-values": "operator {operator} needs no values, but {count} are given",
  "rule.selector-key": "{key} is not a label key; write it as name or as prefix.example.org/name",
  "rule.selector-value":
    '{value} is not a label value: at most 63 letters, digits, "-", "_" and ".", with a letter or digit at both ends',
  "rule.range-form":
    "{text} is neither a CIDR nor a range; write it as first-last with first <= last, or as a CIDR",
  "rule.range-single": "{text} is a single address; write it as {prefix}",
  "rule.range-start":
    "{text} is not a range: its start {start} is not an IP address; write it as first-last with first <= last, or as a CIDR",
  "rule.range-end":
    "{text} is not a range: its end {end} is not an IP address; write it as first-last with first <= last, or as a CIDR",
  "rule.range-families":
    "{text} is not a range: one end is IPv4 and the other IPv6; write one range for each family",
  "rule.range-reversed":
    "{text} is not a range: the start is above the end; write it as first-last with first <= last, or as a CIDR",
  "rule.range-look-alike": '{text} is not a range: "{character}" ({point}) should be "{plain}"',
  "rule.range-invisible": "{text} is not a range: there is an invisible character ({point}) after {after}",
  "rule.range-invisible-first":
    "{text} is not a range: there is an invisible character ({point}) at the beginning",
  "rule.pool-empty": "there are no addresses; give at least one range, as first-last or as a CIDR",
  "rule.pool-too-many-ranges":
    "it has {count} entries; {rangesMax} are supported: write neighbouring ones as one range, or use several pools",
  "rule.pool-overlap":
    '{range} overlaps {otherRange} of IPAddressPool "{pool}": both have {overlap}; an address may be in one pool only',
  "rule.pool-overlap-itself":
    "{range} overlaps {otherRange} in spec.addresses[{index}]: both have {overlap}; an address may be in one range only",
  "rule.pool-aggregate-too-wide":
    'BGPAdvertisement "{ad}" has this pool, and its spec.{field} of {length} is shorter than {prefix} of IPAddressPool "{pool}", so it would announce addresses outside the pool; leave the range out, or change the advertisement first',
  "rule.pool-local-pref-conflict":
    'BGPAdvertisements "{first}" and "{second}" would both announce this pool, with localPref {firstLocalPref} and {secondLocalPref}; give both the same localPref, or let only one select the pool',
  "rule.pool-echo":
    'BGPAdvertisement "{ad}" sends the pool to BGPPeer "{peer}", whose BFDProfile "{profile}" has echoMode, which is not allowed with IPv6; set echoMode to false first',
  "rule.exclude-outside": "{text} has no address of the pool ({own}); exclude addresses of the pool only",
  "rule.reservation-outside": "{outside} is reserved for {service}, but is not in the pool ({own})",
  "rule.reservation-excluded": "{text} reserves an address that {exclude} excludes; write it in one of them",
  "rule.reservation-duplicate":
    "{service} stands there twice; write its addresses in one entry: namespace/name=address,address",
  "rule.reservation-malformed":
    "{text} is not a reservation; write it as namespace/name=address or namespace/name=address,address",
  "rule.reservation-address": "{text} is not a reservation: {part} is not an IP address",
  "rule.reservation-family":
    "{text} reserves two addresses of one family; a Service has one IPv4 and one IPv6 address at most",
  "rule.reuse-after-malformed": "{text} is not a duration from 0s to {most}; write it as 30s, 10m or 1h30m",
  "rule.quota-malformed":
    "{part} is not a limit; write one number for every namespace, such as 10, or team-a=10,*=5",
  "rule.quota-duplicate":
    "{part} sets a limit that is set already; write one number for every namespace, such as 10, or team-a=10,*=5",
  "rule.on-removal-unknown": "{text} is neither keep nor release",
  "rule.failback-malformed":
    "{text} is neither immediate, nor never, nor a duration from 0s to {most} such as 30s, 10m or 1h30m",
  "rule.spread-unknown":
    "{text} is not bounded, which is the only value; leave the annotation out for MetalLB's order",
  "rule.connected-route-malformed": "{text} is neither true nor false",
  "rule.endpoint-delay-malformed": "{text} is not a duration from 0s to {most} such as 2s, 500ms or 1m",
  "rule.advertisement-prepend-twice":
    "{count} differs from the annotation metallb.io/as-path-prepend, which is {annotated}; remove one of them",
  "rule.advertisement-selectors-with-aggregation":
    "{length} cannot go with spec.serviceSelectors: an aggregate would also announce Services that are not selected; leave it out, or set it to {full}",
  "rule.advertisement-community-unknown":
    '"{text}" is neither a community such as 65000:100 nor an alias of a Community object; known aliases: {known}',
  "rule.advertisement-local-pref-conflict":
    '{localPref} differs from {otherLocalPref} of BGPAdvertisement "{otherAdvertisement}", and both announce the same prefixes of IPAddressPool "{pool}" to a common peer from a common node; give both the same localPref, or different aggregation lengths, peers or nodes',
  "rule.advertisement-aggregation-too-short":
    '{length} is shorter than {prefix} of IPAddressPool "{pool}", so it would announce addresses outside the pool; allowed are {shortest} to {longest}',
  "rule.advertisement-echo":
    'IPAddressPool "{pool}" has IPv6 addresses, and BGPPeer "{peer}" has BFDProfile "{profile}" with echoMode, which is not allowed with IPv6; set echoMode to false, or name only other peers',
  "rule.community-form":
    '"{text}" is not a BGP community; write it as A:B with numbers up to 65535, or as large:X:Y:Z with numbers up to 4294967295',
  "rule.community-large":
    '"{text}" begins with "{first}", but four parts begin with "large"; write it as A:B with numbers up to 65535, or as large:X:Y:Z with numbers up to 4294967295',
  "rule.community-number": '"{text}" has "{bad}", which is not a number from 0 to {max}',
  "rule.community-name-missing": "the alias has no name",
  "rule.community-duplicate":
    '"{name}" is already defined by Community "{other}"; each alias may be defined once',
  "rule.community-duplicate-2": '"{name}" is already defined at {path}; each alias may be defined once',
  "rule.neither-set": "neither {one} nor {other} is set; exactly one is allowed",
  "rule.both-set": "both {one} and {other} are set; exactly one is allowed",
  "rule.peer-my-asn-missing": "it is missing; allowed are 1 to {asnMax}",
  "rule.peer-router-id":
    '"{text}" is not a BGP identifier; it is written as a non-zero IPv4 address (RFC 6286 §2.1)',
  "rule.peer-dynamic-asn": '"{dynamicASN}" is neither "internal" nor "external"',
  "rule.peer-multihop-ibgp":
    "it is true, but spec.peerASN equals spec.myASN ({myASN}): an iBGP session has no such limit; set it to false",
  "rule.peer-no-zone":
    "{written} is a link-local address, which needs the node's interface, too: write it as {address}%eth0, or set spec.interface alone for an unnumbered peer",
  "rule.peer-zone": "{written} is not a link-local address, so it has no zone; leave out {zone}",
  "rule.peer-source-family": '"{sourceAddress}" is not of the family of spec.peerAddress "{peerAddress}"',
  "rule.peer-hold-time": "a hold time of {holdTime} is not allowed; allowed are 0s, and 3s to 65535s",
  "rule.peer-keepalive-time":
    "{keepaliveTime} is longer than the hold time of {holdTime}; a third of it is usual",
  "rule.peer-duration-malformed": '"" is not a duration; write it as 10s, or leave it out',
  "rule.peer-duration-malformed-2": "{text} is not a duration; write it as 90s or 1m30s",
  "rule.peer-connect-time": '"{text}" is not allowed; allowed are whole seconds from 1s to 65535s',
  "rule.peer-same-target":
    '{target} is the peer of BGPPeer "{other}" already, on a node that both select; select other nodes, or name another address, port or VRF',
  "rule.peer-bfd-profile-unknown":
    'there is no valid BFDProfile named "{bfdProfile}"; known profiles: {known}',
  "rule.peer-echo":
    'BFDProfile "{profile}" has echoMode, which is not allowed with IPv6, and BGPAdvertisement "{ad}" sends IPAddressPool "{pool}" with IPv6 addresses to BGPPeer "{peer}"; set echoMode to false, or let the advertisement name only other peers',
  "rule.peer-two-passwords": "both spec.password and spec.passwordSecret are set; allowed is one of them",
  "rule.peer-secret-unreadable":
    'Secret "{name}" cannot be read: {unreadable}; allow the speaker to get, list and watch the Secrets of its namespace',
  "rule.peer-secret-unknown":
    'there is no Secret "{name}" in the namespace of the BGPPeer; create one of type {secretType} with the key "password"',
  "rule.peer-secret-type": 'Secret "{name}" is of type "{type}"; allowed is {secretType}',
  "rule.peer-secret-no-password": 'Secret "{name}" has no key "password"',
  "rule.peer-password-long":
    "the password has {bytes} bytes; TCP MD5 (RFC 2385) takes at most {passwordBytesMax} on Linux",
  "rule.annotation-number": "{text} is not allowed; write a whole number from {least} to {most}",
  "rule.annotation-flag": "{text} is neither true nor false",
  "rule.annotation-duration": "{text} is not allowed; allowed are 0s to {most}",
  "rule.connection-mode": "{text} is neither active nor passive nor both",
  "rule.ttl-security": "{text} is neither true nor false",
  "rule.ttl-security-multihop":
    "it is true, and so is spec.ebgpMultiHop: packets that cross a router would be dropped",
  "rule.long-lived-without-restart": "it needs spec.enableGracefulRestart, which is false",
  "rule.node-asn": "{entry} is not an AS number; allowed are 1 to {asnMax}; the BGPPeer's own value is used",
  "rule.node-address": "{entry} is not an IP address; the BGPPeer's own value is used",
  "rule.node-router-id":
    "{entry} is not a BGP identifier; it is written as a non-zero IPv4 address (RFC 6286 §2.1); the BGPPeer's own value is used",
  "rule.annotation-unknown-peer": '{entry} is for the BGPPeer "{name}", which this node does not have',
  "rule.flag-malformed": "{text} is neither true nor false",
  "rule.external-ips-unknown": "{text} is neither announce nor ignore",
  "rule.interface-pattern":
    "{text} is no interface; allowed is a name such as eth0, of up to 15 characters, in which * stands for any text and ? for one character",
  "rule.interface-patterns-count":
    'there are {count} patterns; allowed are 1 to {most}, separated by commas, such as "eth*,eno1"',
  "rule.prefix-host-part":
    "{range} is no range of host parts; with metallb.io/prefix-from write only the last 64 bits, from ::1 on, such as ::f0-::ff",
  "rule.prefix-without-ipv6":
    "the pool has no IPv6 range for the prefix; add host parts such as ::f0-::ff to spec.addresses",
  "rule.prefix-grace-malformed": "{text} is no duration from 0s to {most}, such as 10m",
  "rule.prefix-grace-alone":
    "it has no effect without metallb.io/prefix-from; add that annotation, or remove this one",
  "rule.dhcp-with-ranges": "a pool with metallb.io/dhcp has no ranges of its own; write addresses: []",
  "rule.dhcp-with-setting":
    "{setting} cannot be combined with DHCP, where the server manages the addresses; remove one of the two",
} as const satisfies Record<string, string>;
