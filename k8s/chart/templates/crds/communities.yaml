{{- /* Generated from k8s/crds/communities.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: communities.metallb.io
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: Community
    listKind: CommunityList
    plural: communities
    singular: community
    categories: [metallb]
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: "Names for BGP communities, which a BGPAdvertisement may use instead of the numbers."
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
              description: The names.
              type: object
              properties:
                communities:
                  description: >-
                    Names and what they stand for. A name may be defined once in all Community objects.
                  type: array
                  items:
                    description: A name and its value.
                    type: object
                    properties:
                      name:
                        description: The name.
                        type: string
                      value:
                        description: "The community: A:B (RFC 1997) or large:X:Y:Z (RFC 8092)."
                        type: string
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
