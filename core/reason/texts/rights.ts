/** The effects of missing permissions of a component (k8s/contact). */
export const rightsTexts = {
  "right.controller-services":
    "{part} may not {verb} {resource}: it cannot see Services, so new ones get no address; the others keep theirs",
  "right.service-status":
    "{part} may not {verb} {resource}: it cannot write addresses into Services, so new ones stay pending",
  "right.namespaces":
    "{part} may not {verb} {resource}: pools that select namespaces by label serve no namespace",
  "right.controller-nodes":
    "{part} may not {verb} {resource}: the console cannot show which node announces an address, and why",
  "right.controller-endpoints":
    "{part} may not {verb} {resource}: the console cannot show how many endpoints a Service has",
  "right.api-endpoints":
    "{part} may not {verb} {resource}: metallb.io/endpoints-from gives its Service no endpoints",
  "right.controller-pods":
    "{part} may not {verb} {resource}: it cannot find the speakers, so the console shows none",
  "right.read-events": "{part} may not {verb} {resource}: the console shows no events of a Service",
  "right.controller-secrets":
    "{part} may not {verb} {resource}: it cannot create or keep the webhooks' certificate and the speakers' shared key",
  "right.mark-pods": "{part} may not {verb} {resource}: a dead node's Pods are not set NotReady",
  "right.safe-mode": "{part} may not {verb} {resource}: it does not notice when safe mode is turned on",
  "right.address-record":
    "{part} may not {verb} the ConfigMap metallb-addresses: a restart makes it forget the former addresses of deleted Services",
  "right.leases":
    "{part} may not {verb} {resource}: replicas cannot elect a leader; only a single controller keeps working",
  "right.write-events": "{part} may not {verb} {resource}: it records no events; see its log and the console",
  "right.controller-token-reviews": "{part} may not {verb} {resource}: nobody can log in to the console",
  "right.speaker-token-reviews":
    "{part} may not {verb} {resource}: the speaker refuses every request for its state, so the console shows nothing of it",
  "right.access-reviews": "{part} may not {verb} {resource}: nobody can read metrics over HTTPS",
  "right.webhooks":
    "{part} may not {verb} {resource}: the API server does not learn the webhooks' certificate and cannot call them",
  "right.pool-definition":
    "{part} may not {verb} {resource}: when all pools are deleted, Services keep their addresses for a while",
  "right.pool-reservations":
    "{part} may not {verb} {resource}: reservations of Services are not stored, and are lost when the Service is deleted",
  "right.rejected-changes":
    "{part} may not {verb} {resource}: rejected changes are not recorded on the object",
  "right.pool-status":
    "{part} may not {verb} {resource}: the status of pools does not show how many addresses are in use",
  "right.pools": "{part} may not {verb} {resource}: changes of IPAddressPools have no effect",
  "right.speaker-services":
    "{part} may not {verb} {resource}: it cannot see Services, and announces none after its next restart",
  "right.speaker-endpoints":
    "{part} may not {verb} {resource}: it cannot see endpoints, and announces no Service after its next restart",
  "right.speaker-nodes":
    "{part} may not {verb} {resource}: it cannot see nodes, and elects no announcing node after its next restart",
  "right.speaker-pods":
    "{part} may not {verb} {resource}: it cannot find the other speakers, so two nodes may announce one address",
  "right.passwords":
    "{part} may not {verb} {resource}: it cannot read the passwords of BGPPeers, so their sessions stay down",
  "right.l2-advertisements": "{part} may not {verb} {resource}: changes of L2Advertisements have no effect",
  "right.bgp-advertisements": "{part} may not {verb} {resource}: changes of BGPAdvertisements have no effect",
  "right.peers": "{part} may not {verb} {resource}: changes of BGPPeers have no effect",
  "right.bfd-profiles": "{part} may not {verb} {resource}: BGPPeers that name a BFDProfile are rejected",
  "right.communities":
    "{part} may not {verb} {resource}: BGPAdvertisements that name a community by its alias are rejected",
  "right.configuration-states":
    "{part} may not {verb} {resource}: ConfigurationStates do not show whether the configuration is valid",
  "right.l2-statuses":
    "{part} may not {verb} {resource}: ServiceL2Statuses do not show which node announces; announcements go on",
  "right.bgp-statuses":
    "{part} may not {verb} {resource}: ServiceBGPStatuses and BGPSessionStates are out of date; announcements go on",
  "right.other": "{part} may not {verb} {resource}: what needs this right does not work",
} as const satisfies Record<string, string>;
