- op: add
  path: /spec/template/spec/containers/0/env/-
  value: { name: METALLB_NET_ADMIN, value: "true" }
- op: add
  path: /spec/template/spec/containers/0/securityContext/capabilities/add/-
  value: NET_ADMIN
