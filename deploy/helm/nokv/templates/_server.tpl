{{/* Returns nokv.json. Takes a list of the root context and a component: server, store or gateway. */}}
{{- define "nokv.config" -}}
{{- $root := first . -}}
{{- $component := last . -}}
{{- $values := $root.Values -}}
{{- $config := dict "data" "/var/lib/nokv/data" "listen" "0.0.0.0" "postgres" (dict "port" 8432) -}}
{{- if $values.tls.secretName -}}
  {{- $_ := set $config "tls" (dict "certificate" "/etc/nokv/tls/tls.crt" "key" "/etc/nokv/tls/tls.key" "authority" "/etc/nokv/tls/ca.crt") -}}
{{- else -}}
  {{- $_ := set $config "insecure" true -}}
{{- end -}}
{{- if include "nokv.hasTokens" $root -}}
  {{- $admin := dict "matches" (printf "system:serviceaccount:%s:%s-admin" $root.Release.Namespace (include "nokv.name" $root)) "user" "admin" -}}
  {{- $namespaces := prepend $values.tokens.namespaces $root.Release.Namespace | join "|" -}}
  {{- $others := dict "matches" (printf "system:serviceaccount:(%s):([^:]+)" $namespaces) "user" "$1.$2" -}}
  {{- $account := "/var/run/secrets/kubernetes.io/serviceaccount" -}}
  {{- $issuer := dict "audience" $values.tokens.audience "createUsers" true "rules" (concat $values.tokens.rules (list $admin $others)) -}}
  {{- $_ := set $issuer "keysUrl" (printf "%s/openid/v1/jwks" $values.kubernetes.apiServer) -}}
  {{- $_ := set $issuer "authorityFile" (printf "%s/ca.crt" $account) -}}
  {{- $_ := set $issuer "bearerTokenFile" (printf "%s/token" $account) -}}
  {{- $_ := set $config "tokens" (dict "issuers" (dict $values.tokens.issuer $issuer)) -}}
{{- end -}}
{{- if $values.adminPasswordSecret -}}
  {{- $_ := set $config "adminPasswordFile" "/etc/nokv/admin/password" -}}
{{- end -}}
{{- if or $values.backup.destination $values.backup.existingClaim -}}
  {{- $_ := set $config "backup" (dict "destination" ($values.backup.destination | default "/mnt/backups/nokv")) -}}
  {{- if $values.backup.credentialsSecret -}}
    {{- $_ := set $config.backup "credentialsFile" "/etc/nokv/bucket/credentials" -}}
  {{- end -}}
{{- end -}}
{{- if eq $component "store" -}}
  {{- /* A pod whose volume was lost rejoins by itself. */ -}}
  {{- $_ := set $config "cluster" (dict "replaceAfterMillis" "10 min") -}}
{{- end -}}
{{- $config = mergeOverwrite $config (deepCopy $values.config) -}}
{{- if eq $component "gateway" -}}
  {{- $config = omit $config "backup" -}}
  {{- $_ := set $config "data" "/tmp/data" -}}
  {{- $_ := set $config "cluster" (dict "role" "gateway" "join" (include "nokv.seeds" $root | splitList ",")) -}}
{{- end -}}
{{- toPrettyJson $config -}}
{{- end -}}

{{/* Returns, as JSON, the volumes that nokv.json refers to, except for the data. Takes the same list. */}}
{{- define "nokv.serverVolumes" -}}
{{- $values := (first .).Values -}}
{{- $isGateway := eq (last .) "gateway" -}}
{{- $name := print (include "nokv.name" (first .)) (ternary "-gateway" "" $isGateway) -}}
{{- $volumes := dict "tmp" (dict "emptyDir" dict) "config" (dict "configMap" (dict "name" $name)) -}}
{{- with $values.tls.secretName }}{{ $_ := set $volumes "tls" . }}{{ end -}}
{{- with $values.adminPasswordSecret }}{{ $_ := set $volumes "admin" . }}{{ end -}}
{{- if not $isGateway -}}
  {{- with $values.backup.credentialsSecret }}{{ $_ := set $volumes "bucket" . }}{{ end -}}
  {{- with $values.backup.existingClaim }}{{ $_ := set $volumes "backups" (dict "persistentVolumeClaim" (dict "claimName" .)) }}{{ end -}}
{{- end -}}
{{- toJson $volumes -}}
{{- end -}}

{{/* The specification of a server's volume claim. */}}
{{- define "nokv.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.storage.className }}
storageClassName: {{ quote . }}
{{- end }}
resources: {requests: {storage: {{ quote .Values.storage.size }}}}
{{- end -}}

{{/*
Returns the ConfigMap, the StatefulSet and the disruption budget of a component. Takes the same list.
Gateways are a StatefulSet too, because the stores verify a gateway's certificate against its host name.
*/}}
{{- define "nokv.servers" -}}
{{- $root := first . -}}
{{- $component := last . -}}
{{- $values := $root.Values -}}
{{- $name := include "nokv.name" $root -}}
{{- $isGateway := eq $component "gateway" -}}
{{- $suffix := ternary "-gateway" "" $isGateway -}}
{{- $sizes := ternary $values.gateways $values $isGateway -}}
{{- $readsZone := and $values.zones.enabled (eq $component "store") -}}
{{- $scheme := ternary "HTTP" "HTTPS" (empty $values.tls.secretName) -}}
{{- $config := include "nokv.config" . -}}
{{- $volumes := include "nokv.serverVolumes" . | fromJson -}}
{{- if $readsZone }}{{ $_ := set $volumes "zone" (dict "emptyDir" dict) }}{{ end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "nokv.metadata" (list $root $suffix $component) | nindent 2 }}
data:
  nokv.json: |
    {{- $config | nindent 4 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "nokv.metadata" (list $root $suffix $component) | nindent 2 }}
spec:
  replicas: {{ include "nokv.replicas" (list $root $sizes.replicas) }}
  serviceName: {{ $name }}-peers
  # A pod is ready only when it reaches a majority, so an ordered start would never pass the first pod.
  podManagementPolicy: Parallel
  # Gives a restarted pod time to catch up before a rolling update stops the next one.
  minReadySeconds: 15
  selector:
    matchLabels:
      {{- include "nokv.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "nokv.podLabels" . | nindent 8 }}
        nokv.io/peer: "true"
      annotations:
        {{- $own := dict "checksum/config" (sha256sum $config) "prometheus.io/scrape" "true" "prometheus.io/port" "9101" "prometheus.io/scheme" (lower $scheme) }}
        {{- mergeOverwrite $own $values.podAnnotations | toYaml | nindent 8 }}
    spec:
      {{- include "nokv.pod" $root | nindent 6 }}
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: {{ or $readsZone (not (empty (include "nokv.hasTokens" $root))) }}
      terminationGracePeriodSeconds: 60
      {{- include "nokv.placement" (append . (get (dict "store" "required" "gateway" "preferred") $component)) | nindent 6 }}
      {{- if $readsZone }}
      initContainers:
        - name: zone
          {{- include "nokv.container" $root | nindent 10 }}
          {{- include "nokv.script" (list $root "read-zone.sh") | nindent 10 }}
          env:
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: API_SERVER, value: {{ quote $values.kubernetes.apiServer }}}
            - {name: ZONE_LABEL, value: {{ quote $values.zones.label }}}
            - {name: ZONE_FILE, value: /etc/nokv/zone/name}
            {{- include "nokv.extra" $root.Values.extraEnv | trim | nindent 12 }}
          resources: {{ toJson $sizes.resources }}
          volumeMounts:
            {{- include "nokv.mounts" (list $root (pick $volumes "zone")) | trim | nindent 12 }}
      {{- end }}
      containers:
        - name: nokv
          {{- include "nokv.container" $root | nindent 10 }}
          # The server, and the commands of kubectl exec, read nokv.json from here.
          workingDir: /etc/nokv/config
          {{- if eq $component "store" }}
          {{- include "nokv.script" (list $root "start-store.sh") | nindent 10 }}
          {{- else }}
          command: [nokv, server]
          {{- end }}
          env:
            - {name: NOKV_MEMORY_BYTES, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: "1"}}}
            {{- if ne $component "server" }}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            # The node listens on this name. The pod's own /etc/hosts has it, so it resolves while DNS still has the previous address.
            - {name: NOKV_CLUSTER_ADDRESS, value: "$(POD_NAME).{{ include "nokv.peerDomain" $root }}:7300"}
            {{- end }}
            {{- if eq $component "store" }}
            {{- $seeds := include "nokv.seeds" $root | splitList "," }}
            - {name: SEEDS, value: {{ join "," $seeds | quote }}}
            - {name: MEMBERS, value: {{ dict "1" (index $seeds 0) "2" (index $seeds 1) "3" (index $seeds 2) | toJson | quote }}}
            {{- end }}
            {{- if $readsZone }}
            - {name: ZONE_FILE, value: /etc/nokv/zone/name}
            {{- end }}
            {{- include "nokv.extra" $root.Values.extraEnv | trim | nindent 12 }}
          ports:
            - {name: jdbc, containerPort: 8765}
            - {name: postgres, containerPort: 8432}
            - {name: grpc, containerPort: 8090}
            - {name: http, containerPort: 9101}
            {{- if ne $component "server" }}
            - {name: cluster, containerPort: 7300}
            {{- end }}
          # The HTTP port opens after crash recovery, and after the cluster has admitted a new node.
          startupProbe: {httpGet: {path: /healthz, port: http, scheme: {{ $scheme }}}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 900}
          livenessProbe: {httpGet: {path: /healthz, port: http, scheme: {{ $scheme }}}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
          readinessProbe: {httpGet: {path: /readyz, port: http, scheme: {{ $scheme }}}, periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 3}
          # Keeps serving until the service has stopped sending new connections. SIGTERM then hands over the leaderships.
          lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
          resources: {{ toJson $sizes.resources }}
          volumeMounts:
            {{- include "nokv.mounts" (list $root (merge (ternary dict (dict "data" "claim") $isGateway) $volumes)) | trim | nindent 12 }}
      volumes:
        {{- include "nokv.volumes" (list $root $volumes) | trim | nindent 8 }}
  {{- if not $isGateway }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        {{- include "nokv.claim" $root | nindent 8 }}
  {{- end }}
{{- include "nokv.disruptionBudget" (list $root $suffix $component $sizes.replicas) }}
{{- end -}}

{{/* Takes a list of the root context, a suffix of the name, a component, and its number of pods. */}}
{{- define "nokv.disruptionBudget" -}}
{{- if gt (int (last .)) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "nokv.metadata" (initial .) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "nokv.selector" (list (first .) (index . 2)) | nindent 6 }}
{{- end }}
{{- end -}}
