# The number of members: 1, 3, 5 or 7. An upgrade can change it.
members: 3
# Without Helm's view of the cluster, as with Argo CD, set this to the first number of members before you change that.
installedMembers: 0

# Turns off the chart's refusals of a scale-down that may lose the quorum, and of a quota that does not fit.
checks:
  shrinking: true
  quota: true

image:
  repository: localhost/netcd
  # The default is the chart's version with "-shell". The start script needs the image with a shell.
  tag: ""
  # sha256:..., which then decides instead of the tag.
  digest: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# The volume of each member. Give it three times the quota. The chart refuses less than twice the quota and 512Mi.
storage:
  size: 8Gi
  # Empty for the default class.
  className: ""

# The largest size of the database.
quotaBytes: 2147483648
# How long old revisions are kept. Set "0" if a client compacts, as the API server of Kubernetes does.
compactionRetention: 1h
# Members shrink their files by themselves, one at a time. Empty values and 0 mean the defaults of etcd's flags.
autoDefrag:
  enabled: true
  freePercent: 0
  freeMegabytes: 0
  # In UTC, such as "22:30-04:00".
  window: ""
  interval: ""
# Limits for the number of keys, such as {prefix: "/registry/{kind}/", keys: 100000}. An item with "action: warn" refuses
# nothing, and one with "action: none" and no keys exempts its prefix. Members take up a change without a restart.
keyLimits: []

# More flags of etcd, each as --name=value.
extraArgs: []
# Additions to the members' container and pod, as in their specification.
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []

# Only members reach the peer port. The lists have the items of a NetworkPolicy's "from".
networkPolicy:
  enabled: false
  # Who reaches the client port. Empty means the pods of this namespace.
  clients: []
  # Who reaches the metrics. Empty means everybody.
  monitoring: []

# For all pods, unless the backup or the restore names another. They get no token for the API of Kubernetes.
serviceAccount:
  create: false
  # The default is the release's name if the chart creates it, and otherwise the namespace's default account.
  name: ""
  annotations: {}

tls:
  # Who makes the Secrets NAME-server, NAME-peer and NAME-client: helm, cert-manager, or you (secrets).
  source: helm
  # How long certificates from helm and cert-manager are valid.
  days: 1095
  # More DNS names under which clients reach the cluster.
  extraNames: []
  # For cert-manager: the name and kind of an issuer that is a CA for this cluster only.
  issuerRef: {}

clusterDomain: cluster.local

# A pod that runs "etcdctl backup run".
backup:
  enabled: false
  # s3://BUCKET/PREFIX, or empty for the volume below.
  to: ""
  # A Secret with AWS's variables, such as AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_ENDPOINT_URL.
  s3Secret: ""
  # For a role that comes with a service account.
  serviceAccountName: ""
  volume:
    size: 32Gi
    className: ""
    # With ReadWriteMany, all members can restore from it directly.
    accessMode: ReadWriteOnce
    # Use this PersistentVolumeClaim instead of a new one.
    existingClaim: ""
  # Public keys of age (age1...) to encrypt for.
  recipients: []
  # More flags, such as --keep=30d.
  extraArgs: []
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  metricsPort: 2382
  resources:
    requests: {cpu: 50m, memory: 128Mi}

# If no member has data, the cluster starts from a continuous backup. Members with data ignore this.
restore:
  # s3://BUCKET/PREFIX, or "volume" for the claim below.
  from: ""
  # The revision to restore, and its timeline if several have it. "etcdctl backup list" shows them.
  revision: 0
  timeline: 0
  # How much all members raise the revision. 0 means to the next billion that the backup has not seen.
  bumpRevision: 0
  # The PersistentVolumeClaim of a backup. The default is that of backup.volume.
  claim: ""
  # The same as for the backup.
  s3Secret: ""
  serviceAccountName: ""
  # A Secret whose entry "key" has the secret key of an encrypted backup.
  identitySecret: ""

monitoring:
  # A PodMonitor and a PrometheusRule. Both need the Prometheus Operator.
  podMonitor: false
  rules: false
  # A ConfigMap that Grafana's sidecar loads.
  dashboard: false
  # Labels by which your Prometheus and Grafana select these objects.
  labels: {}

# "required" puts each member on another node. "preferred" also works with fewer nodes than members.
antiAffinity: required
nodeSelector: {}
tolerations: []
priorityClassName: ""
# For all objects and pods, but not the members' volumes.
commonLabels: {}
podLabels: {}
podAnnotations: {}
resources:
  requests: {cpu: 100m, memory: 256Mi}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
