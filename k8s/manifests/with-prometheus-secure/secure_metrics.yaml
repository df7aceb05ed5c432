- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --secure-metrics-port=9120
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --plain-metrics=false
- op: add
  path: /spec/template/spec/containers/0/ports/-
  value: { name: metricshttps, containerPort: 9120, protocol: TCP }
- op: remove
  path: /spec/template/metadata/annotations
