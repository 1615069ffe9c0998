{{- with .Values.s3 }}
{{- if .replicas }}
{{- $args := list "s3" "--listen" "0.0.0.0" }}
{{- $volumes := dict }}
{{- if .keySecret }}
  {{- $_ := set $volumes "keys" .keySecret }}
  {{- $args = concat $args (list "--key-file" "/etc/nokv/keys/key") }}
{{- else }}
  {{- $args = append $args "--anonymous" }}
{{- end }}
{{- if .tlsSecret }}
  {{- $_ := set $volumes "tls" .tlsSecret }}
  {{- $args = concat $args (list "--tls-cert" "/etc/nokv/tls/tls.crt" "--tls-key" "/etc/nokv/tls/tls.key") }}
{{- end }}
{{- if not (and .keySecret .tlsSecret) }}
  {{- if not $.Values.insecure }}{{ fail "the S3 gateway requires s3.keySecret and s3.tlsSecret" }}{{ end }}
  {{- $args = append $args "--insecure" }}
{{- end }}
{{- include "nokv.client" (dict "root" $ "component" "s3" "args" $args "volumes" $volumes "port" 9000) }}
{{- end }}
{{- end }}
