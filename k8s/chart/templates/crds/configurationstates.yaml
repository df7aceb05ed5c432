{{- /* Generated from k8s/crds/configurationstates.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: configurationstates.metallb.io
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: ConfigurationState
    listKind: ConfigurationStateList
    plural: configurationstates
    singular: configurationstate
  versions:
    - name: v1beta1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Result
          type: string
          jsonPath: .status.result
        - name: ErrorSummary
          type: string
          jsonPath: .status.errorSummary
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: >-
            Whether one component accepts the configuration: the object named controller, and one named
            speaker-<node> for each node. Labels: metallb.io/component-type (controller or speaker), and for
            a speaker metallb.io/node-name.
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
            status:
              description: The result and its reasons.
              type: object
              properties:
                result:
                  description: "Valid; Invalid, if an object was rejected; Unknown, before the first check."
                  type: string
                  enum: [Valid, Invalid, Unknown]
                errorSummary:
                  description: "What is wrong, one line per finding. Empty if the result is Valid."
                  type: string
                conditions:
                  description: "The findings of the component's parts."
                  type: array
                  items:
                    description: The finding of one part.
                    type: object
                    properties:
                      type:
                        description: >-
                          The part: poolReconcilerValid of the controller, configReconcilerValid of a
                          speaker.
                        type: string
                        maxLength: 316
                        pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$"
                      status:
                        description: "True, False or Unknown."
                        type: string
                        enum: ["True", "False", Unknown]
                      reason:
                        description: "One word: Reconciled, ConfigurationError, InfraError (objects cannot be listed) or UnknownError."
                        type: string
                        minLength: 1
                        maxLength: 1024
                        pattern: "^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$"
                      message:
                        description: "What was found, in words. May be empty."
                        type: string
                        maxLength: 32768
                      observedGeneration:
                        description: Generation of the object that was checked.
                        type: integer
                        format: int64
                        minimum: 0
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
                    required: [lastTransitionTime, message, reason, status, type]
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
{{- end }}
