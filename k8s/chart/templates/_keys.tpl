{{- /* Generated from k8s/chart/values.schema.json by tools/chart/build.ts: change that file and run "bun run rendered". */ -}}
{{- define "metallb.keys" }}imagePullSecrets nameOverride fullnameOverride loadBalancerClass configuration rbac tls prometheus controller speaker crds notifications console networkpolicies profile{{ end -}}
