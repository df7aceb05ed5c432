apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ipaddresspools.metallb.io
  labels:
    app: metallb
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: IPAddressPool
    listKind: IPAddressPoolList
    plural: ipaddresspools
    singular: ipaddresspool
    categories: [metallb]
  versions:
    - name: v1beta1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Auto Assign
          type: boolean
          jsonPath: .spec.autoAssign
        - name: Avoid Buggy IPs
          type: boolean
          jsonPath: .spec.avoidBuggyIPs
        - name: Addresses
          type: string
          jsonPath: .spec.addresses
        - name: Assigned IPv4
          type: integer
          jsonPath: .status.assignedIPv4
        - name: Available IPv4
          type: integer
          jsonPath: .status.availableIPv4
        - name: Assigned IPv6
          type: integer
          jsonPath: .status.assignedIPv6
        - name: Available IPv6
          type: integer
          jsonPath: .status.availableIPv6
          priority: 10
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: >-
            Addresses that MetalLB allocates to Services of type LoadBalancer. They are announced only if an
            L2Advertisement or a BGPAdvertisement covers the pool.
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
              description: "Addresses of the pool, and the Services that can get them."
              type: object
              properties:
                addresses:
                  description: >-
                    Ranges of addresses, each as a CIDR (192.168.10.0/24) or as first-last
                    (192.168.1.240-192.168.1.250), of either family. Every address of a range is allocated,
                    the first and the last included. No address may be in two ranges or two pools.
                  type: array
                  items:
                    type: string
                autoAssign:
                  description: >-
                    false: the pool serves only Services that request it, or one of its addresses, by
                    annotation.
                  type: boolean
                  default: true
                avoidBuggyIPs:
                  description: >-
                    true: IPv4 addresses that end in .0 or .255 are never allocated, because some old
                    devices drop their traffic.
                  type: boolean
                  default: false
                serviceAllocation:
                  description: >-
                    Which Services the pool serves, and its priority. Pools with this field are used before
                    those without it.
                  type: object
                  properties:
                    priority:
                      description: >-
                        Pools with lower numbers are used first, 0 (the default) last; pools with the same
                        priority by name.
                      type: integer
                    namespaces:
                      description: >-
                        Names of namespaces that the pool serves. With namespaceSelectors, a namespace is
                        served if either matches.
                      type: array
                      items:
                        type: string
                    namespaceSelectors:
                      description: >-
                        Label selectors of namespaces that the pool serves; any of them. If both this and
                        namespaces are empty, every namespace is served.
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
                        Label selectors of Services that the pool serves; any of them, and the namespace
                        must be served too. Empty: all Services.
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
              required: [addresses]
            status:
              description: "How much of the pool is in use; written by the controller."
              type: object
              # Flux takes an object without observedGeneration to be ready.
              default: { observedGeneration: -1, assignedIPv4: 0, assignedIPv6: 0, availableIPv4: 0, availableIPv6: 0 }
              properties:
                assignedIPv4:
                  description: "IPv4 addresses that Services hold; a shared one counts once."
                  type: integer
                  format: int64
                assignedIPv6:
                  description: "IPv6 addresses that Services hold; a shared one counts once."
                  type: integer
                  format: int64
                availableIPv4:
                  description: IPv4 addresses that are free.
                  type: integer
                  format: int64
                availableIPv6:
                  description: "IPv6 addresses that are free, at most 9223372036854775807."
                  type: integer
                  format: int64
                observedGeneration:
                  description: The metadata.generation that the controller validated last.
                  type: integer
                  format: int64
                conditions:
                  description: >-
                    Exhausted: whether a family of the pool has no free address left. Ready: whether the pool
                    is in force as written.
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
                findings:
                  description: "Warnings about addresses that do not fit the nodes' networks."
                  type: array
                  maxItems: 16
                  items:
                    description: One warning.
                    type: object
                    properties:
                      code:
                        description: "Its code, as the annotation metallb.io/ignore-findings takes it."
                        type: string
                      path:
                        description: The field that it is about.
                        type: string
                      message:
                        description: "What is wrong, and what to do."
                        type: string
                      params:
                        description: "The values in the message, for its translation."
                        type: object
                        additionalProperties:
                          type: string
                    required: [code, path, message, params]
                withheld:
                  description: >-
                    Addresses that are not allocated, by reason and family: reserved, cooling, excluded and
                    kept. Reasons without addresses are left out.
                  type: object
                  additionalProperties:
                    type: integer
                    format: int64
                quotas:
                  description: "Namespaces that hold addresses under metallb.io/quota-per-namespace."
                  type: array
                  maxItems: 100
                  items:
                    description: One namespace.
                    type: object
                    properties:
                      namespace:
                        description: Its name.
                        type: string
                        maxLength: 63
                      assigned:
                        description: Addresses of the pool that its Services hold.
                        type: integer
                        format: int64
                      limit:
                        description: Its quota; absent if the quota names other namespaces only.
                        type: integer
                        format: int64
                    required: [namespace, assigned]
              required: [assignedIPv4, assignedIPv6, availableIPv4, availableIPv6]
          required: [spec]
