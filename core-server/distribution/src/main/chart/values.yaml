# See docs/operations/kubernetes.md for common tasks. Values that Bitnami's ZooKeeper chart also has
# keep their names. files/value-rules.yaml lists further ones.

# Number of servers: 3 or 5 in production. The members follow it, also after "kubectl scale".
replicaCount: 3

image:
  # No image is published yet. Build it, push it to your registry, and name it here.
  registry: ""
  repository: quorate
  # The default is the version of this chart.
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Settings of the server, such as "limits.identity.sessions: 100". They replace those of the chart.
# "dns.port: 8600" also adds the Service FULLNAME-dns; see docs/operations/dns.md.
settings: {}

# The chart needs TLS, logins and a decision about backups, as in the values of "quorate init".
# Set this to install it without them. Every pod can then read and change all data.
insecure: false

# Without a certificate, all ports use plain text.
tls:
  # A Secret with tls.crt, tls.key and ca.crt. "quorate init --kubernetes" writes one.
  existingSecret: ""
  certManager:
    # An issuer that provides ca.crt, such as { name: internal-ca, kind: ClusterIssuer }.
    issuerRef: {}
    duration: 2160h

auth:
  # Whether every client must log in with a certificate, a token or a password.
  required: false
  # A Secret with peer.secret, users, admin.token, backup.token and monitoring.token. Without it, the
  # chart creates random ones. Argo CD and "helm template" need your own.
  existingSecret: ""

persistence:
  enabled: true
  storageClass: ""
  accessModes: [ReadWriteOnce]
  size: 8Gi
  annotations: {}

# Lets an init container that runs as root change the owner of the volumes, if the storage ignores fsGroup.
volumePermissions:
  enabled: false

backup:
  # Set it to true, or to false if you save the data in another way.
  enabled: null
  schedule: "17 2 * * *"
  keepDays: 7
  # The chart creates this volume, and keeps it when you uninstall.
  storageClass: ""
  size: 8Gi
  # Your own claim, for example on storage outside of the cluster.
  existingClaim: ""

restore:
  # A file on the backup volume, or "latest". The installation then only restores it, and starts no server.
  from: ""
  # Restore from this claim instead of the backup volume.
  existingClaim: ""

metrics:
  enabled: false
  # Selects the series of this release in the alert rules. The default fits the ServiceMonitor.
  selector: ""
  service:
    port: 9141
    annotations: {}
  # These two are created if the cluster has the Prometheus operator. Set their own "enabled" to override that.
  serviceMonitor:
    interval: 15s
    additionalLabels: {}
  prometheusRule:
    additionalLabels: {}
  # The sidecar of Grafana's chart finds the dashboard by these labels.
  dashboardLabels: { grafana_dashboard: "1" }

# Publishes the console. Its users must sign in.
ingress:
  enabled: false
  hostname: ""
  ingressClassName: ""
  annotations: {}
  # Turn it off only if a load balancer in front of the controller adds TLS.
  tls: true
  # The certificate for the host name. The default is FULLNAME-console-tls, which cert-manager can create.
  existingSecret: ""

networkPolicy:
  enabled: true
  # If false, only pods with the label "FULLNAME-client: true" can connect. Admit Prometheus in extraIngress.
  allowExternal: true
  extraIngress: []

pdb:
  create: true

service:
  type: ClusterIP
  annotations: {}
  ports:
    client: 2181

serviceAccount:
  create: true
  name: ""
  annotations: {}

containerPorts:
  client: 2181
  follower: 2888
  adminServer: 9181
  # Serves the metrics under ZooKeeper's names if metrics.enabled is true.
  metrics: 9141

# The default is a quarter of a core and 1 GiB, or enough for heapSize. The heap follows the memory limit.
resources: {}
# Heap in MiB.
heapSize: ""
jvmFlags: ""
logLevel: INFO
# text or json
logFormat: text
fourlwCommandsWhitelist: srvr, mntr, ruok, isro

# Pods spread over zones where possible. "hard" forbids two servers on one node, and "soft" only avoids it.
podAntiAffinityPreset: soft
# These two replace the defaults of the chart.
affinity: {}
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""

# On OpenShift, set both to "enabled: false", so that the platform chooses the ids.
podSecurityContext:
  enabled: true
  runAsUser: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
containerSecurityContext:
  enabled: true

# Each replaces fields of the chart's probe, such as failureThreshold. A start may always take an hour.
startupProbe: {}
livenessProbe: {}
readinessProbe: {}

# The pods run no server, so that you can repair their data with "kubectl exec".
diagnosticMode:
  enabled: false

nameOverride: ""
fullnameOverride: ""
namespaceOverride: ""
clusterDomain: cluster.local
# Id of the server in pod 0. It cannot change later.
minServerId: 1
commonLabels: {}
commonAnnotations: {}
podLabels: {}
podAnnotations: {}
extraEnvVars: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []
