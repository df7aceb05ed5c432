{{- /* Generated from k8s/crds/bgpadvertisements.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgpadvertisements.metallb.io
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: BGPAdvertisement
    listKind: BGPAdvertisementList
    plural: bgpadvertisements
    singular: bgpadvertisement
    categories: [metallb]
  versions:
    - name: v1beta1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: IPAddressPools
          type: string
          jsonPath: .spec.ipAddressPools
        - name: IPAddressPool Selectors
          type: string
          jsonPath: .spec.ipAddressPoolSelectors
        - name: Peers
          type: string
          jsonPath: .spec.peers
        - name: Node Selectors
          type: string
          jsonPath: .spec.nodeSelectors
        - name: Service Selectors
          type: string
          jsonPath: .spec.serviceSelectors
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: >-
            Announces the addresses of pools to BGP peers, from every eligible node, with the given
            attributes.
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
              description: "Which pools are announced, to whom, from where, and how."
              type: object
              properties:
                ipAddressPools:
                  description: >-
                    Names of the IPAddressPools that this advertisement covers, besides those that
                    ipAddressPoolSelectors selects. Names without a pool are ignored. Where neither field
                    selects anything, every pool is covered.
                  type: array
                  items:
                    type: string
                ipAddressPoolSelectors:
                  description: "Label selectors of IPAddressPools; a pool is covered where any of them matches."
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
                nodeSelectors:
                  description: "Only nodes that match any of these may announce. Empty: all nodes."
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
                serviceSelectors:
                  description: >-
                    Only Services that match any of these are announced. Empty: all Services of the pools.
                    Goes only with whole addresses: aggregationLength 32 and aggregationLengthV6 128.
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
                  maxItems: 1024
                peers:
                  description: "Names of the BGPPeers to announce to. Empty: all of them."
                  type: array
                  items:
                    type: string
                aggregationLength:
                  description: >-
                    Length of the announced IPv4 prefixes: 32 announces each address, a shorter one
                    aggregates them. It may not be shorter than the ranges of the pools.
                  type: integer
                  format: int32
                  minimum: 1
                  default: 32
                aggregationLengthV6:
                  description: >-
                    Length of the announced IPv6 prefixes: 128 announces each address, a shorter one
                    aggregates them. It may not be shorter than the ranges of the pools.
                  type: integer
                  format: int32
                  default: 128
                asPathPrepend:
                  description: >-
                    External peers get the node's AS this many more times in the path, and so prefer other
                    paths. Two advertisements of the same prefixes to the same peers must agree.
                  type: integer
                  minimum: 1
                  maximum: 10
                localPref:
                  description: >-
                    LOCAL_PREF (RFC 4271 section 5.1.5), which only peers of the same AS receive; the route
                    with the higher value wins. Two advertisements of the same prefixes to the same peers
                    must agree.
                  type: integer
                  format: int32
                communities:
                  description: >-
                    Communities of the routes: A:B (RFC 1997), large:X:Y:Z (RFC 8092), or an alias that a
                    Community object defines.
                  type: array
                  items:
                    type: string
              x-kubernetes-validations:
                - rule: "!has(self.serviceSelectors) || self.serviceSelectors.size() == 0 || ((!has(self.aggregationLength) || self.aggregationLength == 32) && (!has(self.aggregationLengthV6) || self.aggregationLengthV6 == 128))"
                  message: "serviceSelectors go only with aggregationLength 32 and aggregationLengthV6 128, which are the defaults"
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
