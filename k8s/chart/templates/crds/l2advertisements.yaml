{{- /* Generated from k8s/crds/l2advertisements.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: l2advertisements.metallb.io
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: L2Advertisement
    listKind: L2AdvertisementList
    plural: l2advertisements
    singular: l2advertisement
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
        - name: Interfaces
          type: string
          jsonPath: .spec.interfaces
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
            Announces the addresses of pools on the local network: one node at a time answers ARP (IPv4) and
            NDP (IPv6) for an address.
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
              description: "Which pools are announced, from where, and for which Services."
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
                interfaces:
                  description: >-
                    Names of network interfaces that announce, exactly as the node has them. Empty: all. A
                    node that has none of them does not announce.
                  type: array
                  items:
                    type: string
                serviceSelectors:
                  description: >-
                    Only Services that match any of these are announced. Empty: all Services of the pools.
                    Not for Services that carry the annotation metallb.io/allow-shared-ip.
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
                preferredNodeSelectors:
                  description: >-
                    Nodes that are preferred as announcers among the candidates. The weights of all entries
                    that match a node are added; the highest sum wins.
                  type: array
                  items:
                    description: A preference and its weight.
                    type: object
                    properties:
                      weight:
                        description: Weight of the preference.
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 100
                      preference:
                        description: "Nodes that get the weight. Empty: every node."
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
                    required: [preference, weight]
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
