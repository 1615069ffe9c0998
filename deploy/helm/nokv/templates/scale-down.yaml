{{- if include "nokv.isCluster" . }}
{{- $volumes := dict "tmp" (dict "emptyDir" dict) }}
{{- with .Values.tls.secretName }}{{ $_ := set $volumes "tls" . }}{{ end }}
{{- $name := include "nokv.name" . }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade,pre-rollback" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $beforeJob := merge (dict "helm.sh/hook-weight" "-1") $hook }}
# The job may read the size of the StatefulSet. Its account is a hook too, because the installed release may not have it.
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "nokv.metadata" (list . "-scale-down" "scale-down") | nindent 2 }}
  annotations: {{ toJson $beforeJob }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "nokv.metadata" (list . "-scale-down" "scale-down") | nindent 2 }}
  annotations: {{ toJson $beforeJob }}
rules:
  - {apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [{{ $name }}], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "nokv.metadata" (list . "-scale-down" "scale-down") | nindent 2 }}
  annotations: {{ toJson $beforeJob }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-scale-down}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-scale-down, namespace: {{ quote .Release.Namespace }}}
---
# Runs before Helm changes the StatefulSet. If it fails, no pod is deleted. A restart of a pod never runs it.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "nokv.metadata" (list . "-scale-down" "scale-down") | nindent 2 }}
  annotations: {{ toJson $hook }}
spec:
  backoffLimit: 1
  template:
    metadata:
      labels:
        {{- include "nokv.podLabels" (list . "scale-down") | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "nokv.pod" . | nindent 6 }}
      restartPolicy: Never
      {{- include "nokv.placement" (list . "scale-down" "") | nindent 6 }}
      serviceAccountName: {{ $name }}-scale-down
      automountServiceAccountToken: true
      containers:
        - name: nokv
          {{- include "nokv.container" . | nindent 10 }}
          {{- include "nokv.script" (list . "scale-down.sh") | nindent 10 }}
          workingDir: /tmp
          env:
            - {name: REPLICAS, value: {{ quote .Values.replicas }}}
            - {name: STORES, value: {{ $name }}}
            - {name: SCALE_URL, value: "{{ .Values.kubernetes.apiServer }}/apis/apps/v1/namespaces/{{ .Release.Namespace }}/statefulsets/{{ $name }}/scale"}
            - {name: PEER_DOMAIN, value: {{ include "nokv.peerDomain" . }}}
            - {name: SEEDS, value: {{ include "nokv.seeds" . | quote }}}
            - {name: CONFIG, value: {{ pick (include "nokv.config" (list . "store") | fromJson) "tls" | toJson | quote }}}
            {{- include "nokv.extra" .Values.extraEnv | trim | nindent 12 }}
          resources: {requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 512Mi}}
          volumeMounts:
            {{- include "nokv.mounts" (list . $volumes) | trim | nindent 12 }}
      volumes:
        {{- include "nokv.volumes" (list . $volumes) | trim | nindent 8 }}
{{- end }}
