{{- /* Generated from k8s/crds/bfdprofiles.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bfdprofiles.metallb.io
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: BFDProfile
    listKind: BFDProfileList
    plural: bfdprofiles
    singular: bfdprofile
    categories: [metallb]
  versions:
    - name: v1beta1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Passive Mode
          type: boolean
          jsonPath: .spec.passiveMode
        - name: Transmit Interval
          type: integer
          jsonPath: .spec.transmitInterval
        - name: Receive Interval
          type: integer
          jsonPath: .spec.receiveInterval
        - name: Multiplier
          type: integer
          jsonPath: .spec.detectMultiplier
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: >-
            Settings of the BFD sessions (RFC 5880) that watch BGP neighbours; a BGPPeer names the profile
            it uses.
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
              description: Timers and modes of the sessions.
              type: object
              properties:
                receiveInterval:
                  description: >-
                    Shortest interval between control packets that this side can receive, in milliseconds;
                    default 300.
                  type: integer
                  format: int32
                  minimum: 10
                  maximum: 60000
                transmitInterval:
                  description: >-
                    Shortest interval between control packets that this side sends, in milliseconds; default
                    300.
                  type: integer
                  format: int32
                  minimum: 10
                  maximum: 60000
                detectMultiplier:
                  description: >-
                    Number of packets in a row that may be missing before the session is down; default 3.
                  type: integer
                  format: int32
                  minimum: 2
                  maximum: 255
                echoInterval:
                  description: >-
                    Shortest interval between echo packets that this side can receive, in milliseconds;
                    default 50.
                  type: integer
                  format: int32
                  minimum: 10
                  maximum: 60000
                echoMode:
                  description: >-
                    Sends echo packets, which the neighbour only loops back; on single-hop sessions only.
                  type: boolean
                passiveMode:
                  description: "Waits for the neighbour's packets before it sends its own."
                  type: boolean
                minimumTtl:
                  description: "Lowest TTL of control packets on multihop sessions; default 254."
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 254
            status:
              description: "Whether the object is accepted; written by the controller."
              type: object
              # Flux takes an object without observedGeneration to be ready.
              default: { observedGeneration: -1 }
              properties:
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
