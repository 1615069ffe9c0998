{{/* The fields that all pods share. */}}
{{- define "nokv.pod" -}}
# The variables of a service named nokv would look like configuration fields.
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end -}}

{{/* Takes a list of the root context and a component. */}}
{{- define "nokv.podLabels" -}}
{{ include "nokv.selector" . }}
{{- with (first .).Values.podLabels }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/*
Returns a pod's affinity and its spread over zones. Takes a list of the root context, a component, and whether its pods are kept apart:
"required", "preferred" or "".
*/}}
{{- define "nokv.placement" -}}
{{- $values := (first .).Values -}}
{{- $affinity := deepCopy ($values.affinity | default dict) -}}
{{- $pods := dict "matchLabels" (include "nokv.selector" (initial .) | fromYaml) -}}
{{- if last . -}}
  {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $pods -}}
  {{- $rules := $affinity.podAntiAffinity | default dict -}}
  {{- $kind := "requiredDuringSchedulingIgnoredDuringExecution" -}}
  {{- if or (eq (last .) "preferred") $values.allowSharedNodes -}}
    {{- $kind = "preferredDuringSchedulingIgnoredDuringExecution" -}}
    {{- $term = dict "weight" 100 "podAffinityTerm" $term -}}
  {{- end -}}
  {{- $_ := set $affinity "podAntiAffinity" (set $rules $kind (append (get $rules $kind | default list) $term)) -}}
{{- end -}}
affinity: {{ toJson $affinity }}
{{- if and (last .) $values.zones.enabled }}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: {{ quote $values.zones.label }}
    whenUnsatisfiable: {{ ternary "ScheduleAnyway" "DoNotSchedule" (eq (last .) "preferred") }}
    labelSelector: {{ toJson $pods }}
{{- end }}
{{- end -}}

{{/* Returns the items of one of the lists extraEnv, extraVolumes and extraVolumeMounts, to follow the chart's own. */}}
{{- define "nokv.extra" -}}
{{- range . }}
- {{ toJson . }}
{{- end }}
{{- end -}}

{{/* The fields that all containers share. */}}
{{- define "nokv.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- with .Values.extraEnvFrom }}
envFrom: {{ toJson . }}
{{- end }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}

{{/* Takes a list of the root context and the name of a file in scripts/. */}}
{{- define "nokv.script" -}}
command:
  - sh
  - -euc
  - |
    {{- (first .).Files.Get (printf "scripts/%s" (last .)) | trim | nindent 4 }}
{{- end -}}

{{/*
Takes a list of the root context and a dictionary from names to volume sources. Each volume is mounted at /etc/nokv/NAME, except for those listed here.
No mount uses subPath, because that would hide a renewed secret.
*/}}
{{- define "nokv.mounts" -}}
{{- $paths := dict "tmp" "/tmp" "data" "/var/lib/nokv" "backups" "/mnt/backups" "files" "/mnt/data" -}}
{{- range $name, $_ := last . }}
- {name: {{ $name }}, mountPath: {{ get $paths $name | default (printf "/etc/nokv/%s" $name) }}}
{{- end }}
{{- include "nokv.extra" (first .).Values.extraVolumeMounts }}
{{- end -}}

{{/* Takes the same list, and a secret only by its name. Only the group of the pod can read a secret's files. */}}
{{- define "nokv.volumes" -}}
{{- range $name, $source := last . }}
{{- if kindIs "string" $source }}
- {name: {{ $name }}, secret: {secretName: {{ quote $source }}, defaultMode: 288}}
{{- else }}
- {{ merge (dict "name" $name) $source | toJson }}
{{- end }}
{{- end }}
{{- include "nokv.extra" (first .).Values.extraVolumes }}
{{- end -}}
