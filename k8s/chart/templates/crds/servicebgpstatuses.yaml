{{- /* Generated from k8s/crds/servicebgpstatuses.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: servicebgpstatuses.metallb.io
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: ServiceBGPStatus
    listKind: ServiceBGPStatusList
    plural: servicebgpstatuses
    singular: servicebgpstatus
  versions:
    - name: v1beta1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Node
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
            BGP peers to which one node announces one Service; written by the speaker of that node.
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
                  description: Node that announces.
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
                peers:
                  description: >-
                    Names of the BGPPeers that the Service is announced to; their sessions may be down.
                  type: array
                  items:
                    type: string
{{- end }}
