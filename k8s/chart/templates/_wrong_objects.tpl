{{- /*
The mistakes in the value configuration that a template can find, one a line. The webhook finds the others, but it does not run yet in
the first installation.
*/ -}}
{{- define "metallb.wrongObjects" -}}
{{- $byte := `(25[0-5]|2[0-4]\d|[01]?\d?\d)` -}}
{{- $ipv4 := printf `%s(\.%s){3}` $byte $byte -}}
{{- $ipv6 := `[0-9a-fA-F]*:[0-9a-fA-F:.]+` -}}
{{- $range := printf `^\s*(%[1]s/0*(3[0-2]|[12]?\d)|%[2]s/0*(12[0-8]|1[01]\d|\d?\d)|(%[1]s|%[2]s)\s*-\s*(%[1]s|%[2]s))\s*$` $ipv4 $ipv6 -}}
{{- $pools := .ipAddressPools | default (dict) -}}
{{- range $name, $pool := $pools }}
{{- if kindIs "string" ($pool | default (dict)).addresses }}
IPAddressPool {{ $name }}: spec.addresses must be a list. With --set, write addresses={ {{- $pool.addresses -}} }.
{{- else }}
{{- range $index, $text := ($pool | default (dict)).addresses }}
{{- if not (regexMatch $range (toString $text)) }}
IPAddressPool {{ $name }}: spec.addresses[{{ $index }}]: {{ quote $text }} is neither a CIDR nor a range. Write 192.0.2.0/28 or 192.0.2.1-192.0.2.9.
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $peer := .bgpPeers }}
{{- if and (kindIs "map" $peer) (not (and $peer.myASN (or $peer.peerASN $peer.dynamicASN) (or $peer.peerAddress $peer.interface))) }}
BGPPeer {{ $name }} needs myASN, peerASN or dynamicASN, and peerAddress or interface.
{{- end }}
{{- end }}
{{- end -}}
