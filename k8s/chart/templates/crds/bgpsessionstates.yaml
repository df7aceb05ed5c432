{{- /* Generated from k8s/crds/bgpsessionstates.yaml by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bgpsessionstates.metallb.io
  labels:
    {{- include "metallb.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: BGPSessionState
    listKind: BGPSessionStateList
    plural: bgpsessionstates
    singular: bgpsessionstate
  versions:
    - name: v1beta1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Node
          type: string
          jsonPath: .status.node
        - name: Peer
          type: string
          jsonPath: .status.peer
        - name: VRF
          type: string
          jsonPath: .status.vrf
        - name: BGP
          type: string
          jsonPath: .status.bgpStatus
        - name: BFD
          type: string
          jsonPath: .status.bfdStatus
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: >-
            State of the session between one node and one BGP peer; written by the speaker of that node. The
            fields are those of the kind of this name in frrk8s.metallb.io.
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
              description: The session.
              type: object
              properties:
                node:
                  description: Node whose session it is.
                  type: string
                  maxLength: 253
                peer:
                  description: >-
                    Address of the peer; for a peer that is known only by its interface and has not answered
                    yet, the name of the interface.
                  type: string
                  maxLength: 128
                bgpPeer:
                  description: Name of the BGPPeer.
                  type: string
                  maxLength: 253
                vrf:
                  description: VRF of the session; absent for the default one.
                  type: string
                  maxLength: 64
                bgpStatus:
                  description: >-
                    Established; Active while the session is being tried; Idle while the peer's address is
                    not known yet.
                  type: string
                  enum: [Established, Active, Idle]
                bfdStatus:
                  description: Up or Down; N/A without a BFDProfile.
                  type: string
                  enum: [Up, Down, N/A]
{{- end }}
