{{/* The name of the client service and of the servers' StatefulSet, and the prefix of all other names. */}}
{{- define "nokv.name" -}}
{{- ternary .Release.Name (printf "%s-nokv" .Release.Name) (contains "nokv" .Release.Name) -}}
{{- end -}}

{{/* Not empty if the release is a cluster. */}}
{{- define "nokv.isCluster" -}}
{{- if gt (int .Values.replicas) 1 }}true{{ end -}}
{{- end -}}

{{/* Not empty while jobs prepare the volumes. No server or client runs then. An upgrade with --reuse-values may lack the section. */}}
{{- define "nokv.isRestoring" -}}
{{- if or (.Values.restore).backup (.Values.restore).copiedVolume }}true{{ end -}}
{{- end -}}

{{/* Takes a list of the root context and the configured number of a workload's pods. */}}
{{- define "nokv.replicas" -}}
{{- if include "nokv.isRestoring" (first .) }}0{{ else }}{{ last . }}{{ end -}}
{{- end -}}

{{/* Not empty if service accounts can log in. */}}
{{- define "nokv.hasTokens" -}}
{{- if and .Values.tokens.enabled .Values.tls.secretName }}true{{ end -}}
{{- end -}}

{{/* The component of the pods that store data. It is part of an immutable selector, so a cluster cannot become a single server. */}}
{{- define "nokv.dataComponent" -}}
{{- if include "nokv.isCluster" . }}store{{ else }}server{{ end -}}
{{- end -}}

{{- define "nokv.host" -}}
{{ include "nokv.name" . }}.{{ .Release.Namespace }}.svc
{{- end -}}

{{- define "nokv.peerDomain" -}}
{{ include "nokv.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.kubernetes.clusterDomain }}
{{- end -}}

{{/* The addresses of the founders, separated by commas. They do not depend on the number of pods, so scaling restarts no pod. */}}
{{- define "nokv.seeds" -}}
{{- range $ordinal := until 3 -}}
{{ if $ordinal }},{{ end }}{{ include "nokv.name" $ }}-{{ $ordinal }}.{{ include "nokv.peerDomain" $ }}:7300
{{- end -}}
{{- end -}}

{{/* Returns a quantity such as 20Gi as a number. The API server may store it in another unit than the values have. */}}
{{- define "nokv.bytes" -}}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) -}}
{{- $bytes := trimSuffix $unit (toString .) | float64 -}}
{{- range until (get (dict "k" 1 "K" 1 "M" 2 "G" 3 "T" 4 "P" 5 "E" 6) (trunc 1 $unit) | default 0 | int) -}}
  {{- $bytes = mulf $bytes (ternary 1024 1000 (hasSuffix "i" $unit)) -}}
{{- end -}}
{{- printf "%.0f" (ternary (divf $bytes 1000) $bytes (eq $unit "m")) -}}
{{- end -}}

{{/* Takes a list of the root context and a component. */}}
{{- define "nokv.selector" -}}
app.kubernetes.io/name: nokv
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end -}}

{{/* Takes a list of the root context, a suffix of the name, and a component. */}}
{{- define "nokv.metadata" -}}
{{- $root := first . -}}
name: {{ include "nokv.name" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "nokv.selector" (list $root (last .)) | nindent 2 }}
  app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ $root.Release.Service }}
{{- end -}}
