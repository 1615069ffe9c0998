{{- with .Values.follower }}
{{- if .replicas }}
{{- $args := list "import" (required "set follower.source to a bucket, or to a directory under /mnt/data" .source) "--follow" "--path" .path }}
{{- if not (hasPrefix "s3://" .source) }}
  {{- /* Each pod has another host name, and would otherwise count as another source. */}}
  {{- $args = concat $args (list "--host" (.host | default (include "nokv.host" $))) }}
{{- end }}
{{- $client := dict "root" $ "component" "follower" "args" $args "volumes" dict }}
{{- with .webhookSecret }}
  {{- $args = concat $args (list "--events" "webhook://0.0.0.0:9100" "--webhook-secret-file" "/etc/nokv/webhook/token") }}
  {{- $client = mergeOverwrite $client (dict "args" $args "volumes" (dict "webhook" .) "port" 9100) }}
{{- end }}
{{- include "nokv.client" $client }}
{{- end }}
{{- end }}
