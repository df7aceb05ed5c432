{{- /* Generated from k8s/crds/bgppeers.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgppeers.metallb.io
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
  annotations:
    {{- if include "metallb.usesCertManager" . }}
    cert-manager.io/inject-ca-from: {{ .Release.Namespace }}/metallb-webhook
    {{- end }}
    helm.sh/resource-policy: keep
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: BGPPeer
    listKind: BGPPeerList
    plural: bgppeers
    singular: bgppeer
    categories: [metallb]
  conversion:
    {{- if include "metallb.hasWebhooks" . }}
    strategy: Webhook
    webhook:
      conversionReviewVersions: [v1]
      clientConfig:
        service: { name: metallb-webhook-service, namespace: {{ .Release.Namespace | quote }}, path: /convert }
    {{- else }}
    strategy: None
    {{- end }}
  versions:
    - name: v1beta1
      served: true
      storage: false
      deprecated: true
      deprecationWarning: "metallb.io/v1beta1 BGPPeer is deprecated; use metallb.io/v1beta2 BGPPeer"
      additionalPrinterColumns:
        - name: Address
          type: string
          jsonPath: .spec.peerAddress
        - name: ASN
          type: string
          jsonPath: .spec.peerASN
        - name: BFD Profile
          type: string
          jsonPath: .spec.bfdProfile
        - name: Multi Hops
          type: string
          jsonPath: .spec.ebgpMultiHop
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: "A BGP neighbour, in the old form: use v1beta2."
          type: object
          properties:
            apiVersion:
              description: "Group and version of this object's schema, such as metallb.io/v1beta1."
              type: string
            kind:
              description: Kind of this object.
              type: string
            metadata:
              type: object
            spec:
              description: The neighbour and the session with it.
              type: object
              properties:
                myASN:
                  description: "AS number of the cluster's side."
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                peerASN:
                  description: AS number that the neighbour must have.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                peerAddress:
                  description: Address of the neighbour.
                  type: string
                sourceAddress:
                  description: Address to connect from.
                  type: string
                peerPort:
                  description: TCP port of the neighbour.
                  type: integer
                  minimum: 0
                  maximum: 16384
                holdTime:
                  description: >-
                    Hold time to offer (RFC 4271 section 4.2), such as 90s: 0s, or 3s to 65535s. The shorter
                    of both sides' offers is used.
                  type: string
                keepaliveTime:
                  description: >-
                    Time between KEEPALIVE messages, such as 30s; default: a third of the hold time.
                  type: string
                routerID:
                  description: "BGP Identifier to offer, written as an IPv4 address."
                  type: string
                nodeSelectors:
                  description: "Only nodes that match any of these have the session. Empty: all nodes."
                  type: array
                  items:
                    description: "Selects nodes by their labels: every label and every expression must hold."
                    type: object
                    properties:
                      matchLabels:
                        description: Labels that must be there with exactly these values.
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        description: "Conditions on labels; all of them must hold."
                        type: array
                        items:
                          description: One condition on one label.
                          type: object
                          properties:
                            key:
                              description: Key of the label.
                              type: string
                            operator:
                              description: "In, NotIn, Exists or DoesNotExist."
                              type: string
                            values:
                              description: Values that In and NotIn compare with.
                              type: array
                              items:
                                type: string
                              minItems: 1
                          required: [key, operator, values]
                password:
                  description: "Password of TCP MD5 (RFC 2385), in clear text."
                  type: string
                bfdProfile:
                  description: >-
                    Name of the BFDProfile of the BFD session that watches this neighbour. Empty: no BFD.
                  type: string
                ebgpMultiHop:
                  description: The neighbour of another AS is more than one hop away.
                  type: boolean
              required: [myASN, peerASN, peerAddress]
            status:
              description: "Whether the object is accepted; written by the controller."
              type: object
              # Flux takes an object without observedGeneration to be ready.
              default: { observedGeneration: -1 }
              properties:
                establishedOn:
                  description: >-
                    Nodes whose speaker has, or has had, a session with this peer. A new speaker on one of
                    these nodes waits for that session before it becomes ready.
                  type: array
                  items:
                    description: Name of a node.
                    type: string
                observedGeneration:
                  description: The metadata.generation that the controller validated last.
                  type: integer
                  format: int64
                conditions:
                  description: "Ready: whether the object is in effect as written."
                  type: array
                  maxItems: 8
                  items:
                    description: One condition, as metav1.Condition.
                    type: object
                    properties:
                      type:
                        description: Name of the condition.
                        type: string
                        maxLength: 316
                      status:
                        description: "True, False or Unknown."
                        type: string
                        enum: ["True", "False", Unknown]
                      reason:
                        description: Why, in a word.
                        type: string
                        maxLength: 1024
                      message:
                        description: "Why, in a sentence."
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: The metadata.generation that the condition is about.
                        type: integer
                        format: int64
                    required: [type, status, reason, message, lastTransitionTime]
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
    - name: v1beta2
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Address
          type: string
          jsonPath: .spec.peerAddress
        - name: ASN
          type: string
          jsonPath: .spec.peerASN
        - name: BFD Profile
          type: string
          jsonPath: .spec.bfdProfile
        - name: Multi Hops
          type: string
          jsonPath: .spec.ebgpMultiHop
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: "A BGP neighbour of the nodes, and the session with it."
          type: object
          properties:
            apiVersion:
              description: "Group and version of this object's schema, such as metallb.io/v1beta1."
              type: string
            kind:
              description: Kind of this object.
              type: string
            metadata:
              type: object
            spec:
              description: The neighbour and the session with it.
              type: object
              properties:
                myASN:
                  description: "AS number of the cluster's side, 1 to 4294967295."
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                peerASN:
                  description: >-
                    AS number that the neighbour must have. Exactly one of peerASN and dynamicASN is set.
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 4294967295
                dynamicASN:
                  description: >-
                    Accepts the AS number that the neighbour sends: internal if it equals myASN, external if
                    it differs. Exactly one of peerASN and dynamicASN is set.
                  type: string
                  enum: [internal, external]
                localASN:
                  description: AS number to show to this neighbour instead of myASN.
                  type: integer
                  format: int64
                  minimum: 1
                  maximum: 4294967295
                peerAddress:
                  description: >-
                    Address of the neighbour, IPv4 or IPv6. Exactly one of peerAddress and interface is set.
                  type: string
                interface:
                  description: >-
                    Interface of the node to find the neighbour on by its link-local address (unnumbered
                    BGP). Exactly one of peerAddress and interface is set.
                  type: string
                sourceAddress:
                  description: >-
                    Address to connect from; useful when one node has the session. Of the family of
                    peerAddress.
                  type: string
                peerPort:
                  description: TCP port of the neighbour.
                  type: integer
                  minimum: 1
                  maximum: 16384
                  default: 179
                holdTime:
                  description: >-
                    Hold time to offer (RFC 4271 section 4.2), such as 90s: 0s, or 3s to 65535s. The shorter
                    of both sides' offers is used.
                  type: string
                keepaliveTime:
                  description: >-
                    Time between KEEPALIVE messages, such as 30s; default: a third of the hold time.
                  type: string
                connectTime:
                  description: "Time between two attempts to connect, in whole seconds from 1s to 65535s."
                  type: string
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: "duration(self).getSeconds() >= 1 && duration(self).getSeconds() <= 65535"
                      message: connectTime must be from 1s to 65535s
                    - rule: "duration(self).getMilliseconds() % 1000 == 0"
                      message: connectTime must be a whole number of seconds
                routerID:
                  description: >-
                    BGP Identifier to offer, written as an IPv4 address. Unset: the node's own IPv4 address.
                  type: string
                nodeSelectors:
                  description: "Only nodes that match any of these have the session. Empty: all nodes."
                  type: array
                  items:
                    description: >-
                      Selects objects by their labels: every label and every expression must hold. Empty
                      selects all of them.
                    type: object
                    properties:
                      matchLabels:
                        description: Labels that must be there with exactly these values.
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        description: "Conditions on labels; all of them must hold."
                        type: array
                        items:
                          description: One condition on one label.
                          type: object
                          properties:
                            key:
                              description: Key of the label.
                              type: string
                            operator:
                              description: >-
                                In or NotIn, which need values; Exists or DoesNotExist, which take none.
                              type: string
                            values:
                              description: Values that In and NotIn compare with.
                              type: array
                              items:
                                type: string
                              x-kubernetes-list-type: atomic
                          required: [key, operator]
                        x-kubernetes-list-type: atomic
                    x-kubernetes-map-type: atomic
                password:
                  description: >-
                    Password of TCP MD5 (RFC 2385), in clear text, at most 80 bytes. Not together with
                    passwordSecret.
                  type: string
                passwordSecret:
                  description: >-
                    Secret with the password of TCP MD5 (RFC 2385): of type kubernetes.io/basic-auth, under
                    the key password, in MetalLB's namespace.
                  type: object
                  properties:
                    name:
                      description: Name of the Secret.
                      type: string
                    namespace:
                      description: "Not used: the Secret is read from MetalLB's namespace."
                      type: string
                  x-kubernetes-map-type: atomic
                bfdProfile:
                  description: >-
                    Name of the BFDProfile of the BFD session that watches this neighbour. Empty: no BFD.
                  type: string
                enableGracefulRestart:
                  description: >-
                    Offers graceful restart (RFC 4724), so that the neighbour keeps the routes while a
                    speaker restarts. It cannot be changed later, because that would reset the session.
                  type: boolean
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: "enableGracefulRestart cannot be changed; delete the BGPPeer and create it again"
                ebgpMultiHop:
                  description: The neighbour of another AS is more than one hop away.
                  type: boolean
                vrf:
                  description: VRF of the node from which the session is made. It has to exist there.
                  type: string
                disableMP:
                  description: "Without effect; kept so that old manifests apply. See dualStackAddressFamily."
                  type: boolean
                  default: false
                dualStackAddressFamily:
                  description: >-
                    true: one session carries the prefixes of both families, whatever the family of its own
                    address.
                  type: boolean
                  default: false
              required: [myASN]
            status:
              description: "Whether the object is accepted; written by the controller."
              type: object
              # Flux takes an object without observedGeneration to be ready.
              default: { observedGeneration: -1 }
              properties:
                establishedOn:
                  description: >-
                    Nodes whose speaker has, or has had, a session with this peer. A new speaker on one of
                    these nodes waits for that session before it becomes ready.
                  type: array
                  items:
                    description: Name of a node.
                    type: string
                observedGeneration:
                  description: The metadata.generation that the controller validated last.
                  type: integer
                  format: int64
                conditions:
                  description: "Ready: whether the object is in effect as written."
                  type: array
                  maxItems: 8
                  items:
                    description: One condition, as metav1.Condition.
                    type: object
                    properties:
                      type:
                        description: Name of the condition.
                        type: string
                        maxLength: 316
                      status:
                        description: "True, False or Unknown."
                        type: string
                        enum: ["True", "False", Unknown]
                      reason:
                        description: Why, in a word.
                        type: string
                        maxLength: 1024
                      message:
                        description: "Why, in a sentence."
                        type: string
                        maxLength: 32768
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: The metadata.generation that the condition is about.
                        type: integer
                        format: int64
                    required: [type, status, reason, message, lastTransitionTime]
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
{{- end }}
