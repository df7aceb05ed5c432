{{- /* Generated from k8s/crds/servicel2statuses.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: servicel2statuses.metallb.io
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: ServiceL2Status
    listKind: ServiceL2StatusList
    plural: servicel2statuses
    singular: servicel2status
  versions:
    - name: v1beta1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Allocated Node
          type: string
          jsonPath: .status.node
        - name: Service Name
          type: string
          jsonPath: .status.serviceName
        - name: Service Namespace
          type: string
          jsonPath: .status.serviceNamespace
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: >-
            Which node answers ARP and NDP for the addresses of one Service; written by the speaker of that
            node.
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
              description: Nothing is configured here.
              type: object
            status:
              description: The announcement.
              type: object
              properties:
                node:
                  description: Node that answers.
                  type: string
                  maxLength: 253
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: the value cannot be changed
                serviceName:
                  description: Name of the Service.
                  type: string
                  maxLength: 253
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: the value cannot be changed
                serviceNamespace:
                  description: Namespace of the Service.
                  type: string
                  maxLength: 253
                  x-kubernetes-validations:
                    - rule: "self == oldSelf"
                      message: the value cannot be changed
                interfaces:
                  description: "Interfaces that answer. Empty: all of the node."
                  type: array
                  items:
                    description: An interface.
                    type: object
                    properties:
                      name:
                        description: Its name.
                        type: string
{{- end }}
