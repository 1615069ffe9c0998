{{- /*
One job prepares the volume of each server, while the StatefulSet has no pod. A server never restores by itself, so a volume that is lost later is not
filled from an old backup.
*/ -}}
{{- if include "nokv.isRestoring" . }}
{{- $restore := .Values.restore }}
{{- $name := include "nokv.name" . }}
{{- $isCluster := not (empty (include "nokv.isCluster" .)) }}
{{- $servers := list . (include "nokv.dataComponent" .) }}
{{- $command := list "nokv" "mark-restored" }}
{{- if $restore.backup }}
  {{- $backup := (include "nokv.config" $servers | fromJson).backup | default dict }}
  {{- $source := required "set restore.source, backup.destination or backup.existingClaim" ($restore.source | default $backup.destination) }}
  {{- $command = list "nokv" "restore" $source }}
  {{- if ne $restore.backup "newest" }}{{ $command = concat $command (list "--backup" $restore.backup) }}{{ end }}
  {{- if $isCluster }}{{ $command = append $command "--as-node" }}{{ end }}
  {{- if hasPrefix "s3://" $source }}
    {{- $backup = merge (dict) $backup (dict "credentialsFile" (ternary "" "/etc/nokv/bucket/credentials" (empty .Values.backup.credentialsSecret))) }}
    {{- range $field, $option := dict "caBundle" "--ca-bundle" "credentialsFile" "--credentials-file" "endpoint" "--endpoint" "profile" "--profile" "region" "--region" }}
      {{- with get $backup $field }}{{ $command = concat $command (list $option .) }}{{ end }}
    {{- end }}
    {{- if eq (toString $backup.requesterPays) "true" }}{{ $command = append $command "--requester-pays" }}{{ end }}
  {{- end }}
  {{- $command = concat $command ($restore.args | default list) }}
{{- end }}
{{- $members := dict }}
{{- range $ordinal := until (int .Values.replicas) }}
  {{- $_ := set $members (toString (add1 $ordinal)) (printf "%s-%d.%s:7300" $name $ordinal (include "nokv.peerDomain" $)) }}
{{- end }}
{{- range $ordinal := until (int .Values.replicas) }}
{{- $claim := printf "data-%s-%d" $name $ordinal }}
{{- $volumes := set (include "nokv.serverVolumes" $servers | fromJson) "data" (dict "persistentVolumeClaim" (dict "claimName" $claim)) }}
{{- if $restore.backup }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claim }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "nokv.selector" $servers | nindent 4 }}
  # The StatefulSet takes the claim over when the release no longer has it.
  annotations: {helm.sh/resource-policy: keep}
spec:
  {{- include "nokv.claim" $ | nindent 2 }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "nokv.metadata" (list $ (printf "-restore-%d" $ordinal) "restore") | nindent 2 }}
spec:
  backoffLimit: 2
  template:
    metadata:
      labels:
        {{- include "nokv.podLabels" (list $ "restore") | nindent 8 }}
      annotations: {{ toJson $.Values.podAnnotations }}
    spec:
      {{- include "nokv.pod" $ | nindent 6 }}
      # A volume is created where its job runs, so the jobs are placed like the stores.
      {{- include "nokv.placement" (list $ "restore" (ternary "required" "" $isCluster)) | nindent 6 }}
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: {{ not (empty (include "nokv.hasTokens" $)) }}
      containers:
        - name: nokv
          {{- include "nokv.container" $ | nindent 10 }}
          workingDir: /etc/nokv/config
          command: {{ toJson $command }}
          env:
            - {name: NOKV_MEMORY_BYTES, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: "1"}}}
            {{- if $isCluster }}
            - {name: NOKV_CLUSTER_NODE, value: {{ add1 $ordinal | quote }}}
            - {name: NOKV_CLUSTER_MEMBERS, value: {{ toJson $members | quote }}}
            {{- end }}
            {{- include "nokv.extra" $.Values.extraEnv | trim | nindent 12 }}
          resources: {{ toJson $.Values.resources }}
          volumeMounts:
            {{- include "nokv.mounts" (list $ $volumes) | trim | nindent 12 }}
      volumes:
        {{- include "nokv.volumes" (list $ $volumes) | trim | nindent 8 }}
{{- end }}
{{- end }}
