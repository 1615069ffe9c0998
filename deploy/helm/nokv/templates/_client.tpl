{{/*
Returns the service account and the Deployment of a command that is a client of the database. Takes a dictionary:
root, component (also the key of its values), args, volumes, and optionally port, for which it also returns a Service.
*/}}
{{- define "nokv.client" -}}
{{- $root := .root -}}
{{- $values := get $root.Values .component -}}
{{- $suffix := printf "-%s" .component -}}
{{- $volumes := merge (dict "tmp" (dict "emptyDir" dict)) .volumes -}}
{{- $args := concat .args (list "--addr" (printf "%s:8090" (include "nokv.host" $root)) "--mount" $values.mount) -}}
{{- with $root.Values.tls.secretName -}}
  {{- /* Only the CA: the servers' key would give access to all data. */ -}}
  {{- $_ := set $volumes "ca" (dict "secret" (dict "secretName" . "items" (list (dict "key" "ca.crt" "path" "ca.crt")))) -}}
  {{- $args = concat $args (list "--sslrootcert" "/etc/nokv/ca/ca.crt") -}}
{{- end -}}
{{- if $values.passwordSecret -}}
  {{- $_ := set $volumes "login" $values.passwordSecret -}}
  {{- $args = concat $args (list "--user" (required (printf "%s.passwordSecret requires %s.user" .component .component) $values.user) "--password-file" "/etc/nokv/login/password") -}}
{{- else if include "nokv.hasTokens" $root -}}
  {{- $user := printf "%s.%s%s" $root.Release.Namespace (include "nokv.name" $root) $suffix -}}
  {{- if gt (len $user) 63 }}{{ fail (printf "the user name %s exceeds 63 characters; choose a shorter release name" $user) }}{{ end -}}
  {{- $token := dict "path" "token" "audience" $root.Values.tokens.audience "expirationSeconds" 3600 -}}
  {{- $_ := set $volumes "login" (dict "projected" (dict "sources" (list (dict "serviceAccountToken" $token)))) -}}
  {{- $args = concat $args (list "--token-file" "/etc/nokv/login/token") -}}
{{- else if $root.Values.adminPasswordSecret -}}
  {{- fail (printf "without tokens, set %s.user and %s.passwordSecret" .component .component) -}}
{{- end -}}
{{- with $values.credentialsSecret -}}
  {{- $_ := set $volumes "bucket" . -}}
  {{- $args = concat $args (list "--credentials-file" "/etc/nokv/bucket/credentials") -}}
{{- end -}}
{{- if $values.existingClaim -}}
  {{- $_ := set $volumes "files" (dict "persistentVolumeClaim" (dict "claimName" $values.existingClaim "readOnly" (eq .component "follower"))) -}}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "nokv.metadata" (list $root $suffix .component) | nindent 2 }}
  annotations: {{ toJson $values.serviceAccountAnnotations }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "nokv.metadata" (list $root $suffix .component) | nindent 2 }}
spec:
  replicas: {{ include "nokv.replicas" (list $root $values.replicas) }}
  selector:
    matchLabels:
      {{- include "nokv.selector" (list $root .component) | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "nokv.podLabels" (list $root .component) | nindent 8 }}
      annotations: {{ toJson $root.Values.podAnnotations }}
    spec:
      {{- include "nokv.pod" $root | nindent 6 }}
      {{- include "nokv.placement" (list $root .component "") | nindent 6 }}
      serviceAccountName: {{ include "nokv.name" $root }}{{ $suffix }}
      automountServiceAccountToken: false
      containers:
        - name: nokv
          {{- include "nokv.container" $root | nindent 10 }}
          command: {{ concat (list "nokv") $args $values.args | toJson }}
          env:
            - {name: NOKV_JAVA_OPTS, value: "-XX:MaxRAMPercentage=60"}
            {{- include "nokv.extra" $root.Values.extraEnv | trim | nindent 12 }}
          {{- with .port }}
          ports: [{name: {{ $.component }}, containerPort: {{ . }}}]
          readinessProbe: {tcpSocket: {port: {{ . }}}, periodSeconds: 5}
          lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
          {{- end }}
          resources: {{ toJson $values.resources }}
          volumeMounts:
            {{- include "nokv.mounts" (list $root $volumes) | trim | nindent 12 }}
      volumes:
        {{- include "nokv.volumes" (list $root $volumes) | trim | nindent 8 }}
{{- include "nokv.disruptionBudget" (list $root $suffix .component $values.replicas) }}
{{- with .port }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "nokv.metadata" (list $root $suffix $.component) | nindent 2 }}
spec:
  selector:
    {{- include "nokv.selector" (list $root $.component) | nindent 4 }}
  ports:
    - {name: {{ $.component }}, port: {{ . }}}
{{- end }}
{{- end -}}
