{{- /* The default of values.yaml, which a template cannot read once it is overridden. A release writes its own here. */ -}}
{{- define "metallb.ownRepository" }}localhost/metallb-ts{{ end -}}
