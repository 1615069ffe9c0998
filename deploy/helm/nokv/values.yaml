# The guide to this chart is docs/guides/kubernetes.md.

image:
  # Build the image from the Dockerfile among the packages, and push it to your registry.
  repository: ""
  # The default is the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# 1 runs a single server, and 3 or more run a cluster. An installed release cannot change between the two.
replicas: 1

# The memory limit also determines the sizes of the heap and the caches.
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}

# Kubernetes cannot change these in a StatefulSet. See "Enlarge the volumes" in the guide.
storage:
  size: 20Gi
  # The default is the default storage class.
  className: ""

tls:
  # A secret with tls.crt, tls.key (PKCS #8) and ca.crt. The certificate must allow server and client authentication, and must list
  # NAME.NAMESPACE.svc and *.NAME-peers.NAMESPACE.svc.CLUSTER_DOMAIN. A renewed certificate needs no restart.
  secretName: ""

# Runs without TLS and without tokens. Every pod that reaches the servers then has full access.
insecure: false

# Login with service account tokens. The service account NAME-admin is the superuser admin.
tokens:
  enabled: true
  # The field "issuer" in the output of: kubectl get --raw /.well-known/openid-configuration
  issuer: https://kubernetes.default.svc.cluster.local
  audience: nokv
  # Service accounts in these namespaces, and in that of the release, log in as the user NAMESPACE.ACCOUNT, which starts without privileges.
  namespaces: []
  # Further rules, which take precedence. See "Tokens" in docs/reference/configuration.md.
  rules: []

# A secret whose key "password" is the first password of the user admin. It is required if tokens are disabled.
adminPasswordSecret: ""

# Spreads the pods of a cluster over zones, and the replicas of each region too. This creates a ClusterRole that can read nodes.
zones:
  enabled: false
  label: topology.kubernetes.io/zone

# Whether two pods of a cluster may share a Kubernetes node. The loss of that node can then stop the cluster.
allowSharedNodes: false

# Scheduled backups. Set the interval and the other fields under config.backup.
backup:
  # s3://BUCKET/PREFIX
  destination: ""
  # A secret whose key "credentials" has the format of ~/.aws/credentials.
  credentialsSecret: ""
  # A volume claim to use instead of a bucket. For a cluster, it must be ReadWriteMany.
  existingClaim: ""

# Prepares the volumes of a new release. While restore.backup or restore.copiedVolume is set, jobs run and no server does. Afterwards, upgrade without them.
restore:
  # A name that nokv backup --list shows, or "newest". The newest is rejected if the backups are of several databases.
  backup: ""
  # s3://BUCKET/PREFIX, or a directory under /mnt/backups. The default is the destination of the scheduled backups, whose credentials are used too.
  source: ""
  # Further options of nokv restore, such as --as-of.
  args: []
  # Runs nokv mark-restored on the existing claim data-NAME-0, which is a copy of a single server's volume.
  copiedVolume: false

# Fields of nokv.json, which override those of the chart. Do not change ports or paths.
config: {}

service:
  type: ClusterIP
  annotations: {}

# Gateways store no data. If there are any, the service sends clients to them.
gateways:
  replicas: 0
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}

# Runs nokv import --follow. Additional replicas are standbys.
follower:
  replicas: 0
  # s3://BUCKET/PREFIX, or a directory under /mnt/data.
  source: ""
  mount: default
  path: /
  # The machine name under which a directory is recorded. Default: the name of the release's service.
  host: ""
  # A secret whose key "token" the sender of bucket events presents. With it, the service NAME-follower receives events on port 9100.
  webhookSecret: ""
  # Further options of the command.
  args: []
  # A volume claim that is mounted read-only at /mnt/data.
  existingClaim: ""
  credentialsSecret: ""
  # A database user and a secret with the key "password", to use instead of the pod's token.
  user: ""
  passwordSecret: ""
  serviceAccountAnnotations: {}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}

# Runs nokv s3 behind the service NAME-s3, on port 9000.
s3:
  replicas: 0
  mount: default
  # A secret whose key "key" is the key file of the access keys.
  keySecret: ""
  # A secret with tls.crt and tls.key. Do not reuse the secret of the servers: its key gives access to all data.
  tlsSecret: ""
  args: []
  # A volume claim for a blob store, which is mounted at /mnt/data.
  existingClaim: ""
  credentialsSecret: ""
  user: ""
  passwordSecret: ""
  serviceAccountAnnotations: {}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}

# For the service account of the servers, for example to give them a cloud role for backups.
serviceAccountAnnotations: {}

# These apply to all pods.
podAnnotations: {}
podLabels: {}
# These have the formats of env, envFrom, volumes and volumeMounts in a pod.
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
# Adds to the chart's own rule that keeps the pods of a cluster apart.
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 876
  runAsGroup: 876
  fsGroup: 876
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

kubernetes:
  clusterDomain: cluster.local
  apiServer: https://kubernetes.default.svc
