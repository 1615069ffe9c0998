{{- $name := include "nokv.name" . -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,42}$" $name) -}}
  {{- fail (printf "the name %s must start with a letter, contain no dot, and have at most 43 characters; choose another release name" $name) -}}
{{- end -}}
{{- if not .Values.image.repository -}}
  {{- fail "set image.repository to the image that you built from the Dockerfile among the packages" -}}
{{- end -}}
{{- if eq (int .Values.replicas) 2 -}}
  {{- fail "replicas is 2, but two stores tolerate no failure; use 1, or 3 or more" -}}
{{- end -}}
{{- if eq (empty .Values.tls.secretName) (not .Values.insecure) -}}
  {{- fail "set either tls.secretName, or insecure=true to run without TLS" -}}
{{- end -}}
{{- if and .Values.tls.secretName (not .Values.tokens.enabled) (not .Values.adminPasswordSecret) -}}
  {{- fail "nobody could log in; set tokens.enabled or adminPasswordSecret" -}}
{{- end -}}
{{- if and .Values.gateways.replicas (not (include "nokv.isCluster" .)) -}}
  {{- fail "gateways require a cluster; set replicas to 3 or more" -}}
{{- end -}}
{{- if and .Values.backup.destination .Values.backup.existingClaim -}}
  {{- fail "set either backup.destination or backup.existingClaim" -}}
{{- end -}}
{{- with ((.Values.config).backup).destination -}}
  {{- $directory := printf "%s/" (clean (toString .)) -}}
  {{- $isTemporary := hasPrefix "/tmp/" $directory -}}
  {{- range $.Values.extraVolumeMounts -}}
    {{- if hasPrefix (printf "%s/" (clean .mountPath)) $directory }}{{ $isTemporary = false }}{{ end -}}
  {{- end -}}
  {{- if $isTemporary -}}
    {{- fail (printf "config.backup.destination is %s, which is deleted with its pod; set backup.destination or backup.existingClaim instead" .) -}}
  {{- end -}}
{{- end -}}
{{- range $label, $_ := .Values.podLabels -}}
  {{- if has $label (list "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" "nokv.io/peer") -}}
    {{- fail (printf "podLabels cannot set %s, which the chart's selectors use" $label) -}}
  {{- end -}}
{{- end -}}
{{- $restore := .Values.restore | default dict -}}
{{- if and $restore.backup $restore.copiedVolume -}}
  {{- fail "set either restore.backup or restore.copiedVolume" -}}
{{- end -}}
{{- if and (or $restore.source $restore.args) (not $restore.backup) -}}
  {{- fail "restore.source and restore.args require restore.backup; set it to the name of a backup, or to newest" -}}
{{- end -}}
{{- if and $restore.copiedVolume (include "nokv.isCluster" .) -}}
  {{- fail "a cluster cannot start from copied volumes, which may lack committed changes; set restore.backup instead" -}}
{{- end -}}
{{- if not (include "nokv.isRestoring" .) -}}
  {{- /* The jobs of a restore exist until the upgrade that starts the servers. */ -}}
  {{- range $ordinal := until (add1 .Values.replicas | int) -}}
    {{- with lookup "batch/v1" "Job" $.Release.Namespace (printf "%s-restore-%d" $name $ordinal) -}}
      {{- if not (.status).succeeded -}}
        {{- fail (printf "the job %s has not succeeded, so no server may start; wait for it, or read its log and repeat the restore" .metadata.name) -}}
      {{- else if eq $ordinal (int $.Values.replicas) -}}
        {{- fail (printf "the backup was restored onto more than %d volumes; start all their stores, and scale down afterwards" $ordinal) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
  {{- if ne (get .spec.selector.matchLabels "app.kubernetes.io/component") (include "nokv.dataComponent" $) -}}
    {{- fail "a release cannot change between a single server and a cluster; restore a backup into a new release" -}}
  {{- end -}}
  {{- if and .spec.replicas (include "nokv.isRestoring" $) -}}
    {{- fail "a restore needs a new release, but this one has servers; remove the restore values, or uninstall the release first" -}}
  {{- end -}}
  {{- $claim := (first .spec.volumeClaimTemplates).spec -}}
  {{- $size := $claim.resources.requests.storage -}}
  {{- if ne (include "nokv.bytes" $size) (include "nokv.bytes" $.Values.storage.size) -}}
    {{- fail (printf "Kubernetes cannot change storage.size of a StatefulSet from %s to %s. To enlarge the volumes, set the new size in each claim data-%s-N, run 'kubectl delete statefulset %s --cascade=orphan --namespace %s', which keeps the pods running, and repeat this upgrade" $size $.Values.storage.size $name $name $.Release.Namespace) -}}
  {{- end -}}
  {{- if ne ($claim.storageClassName | default "") $.Values.storage.className -}}
    {{- fail "a release cannot change storage.className; restore a backup into a new release" -}}
  {{- end -}}
{{- end -}}
