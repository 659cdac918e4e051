# How templates/_values.tpl reads each value. A mapping is a section, and a list is the rule of one value.
# A value that is null or empty gets its default.
#
#   [switch, DEFAULT]
#   [number, DEFAULT, MIN, MAX]
#   [text, DEFAULT, PATTERN, EXPECTED]   the last two are optional
#   [choice, DEFAULT, OTHER...]
#   [labels, DEFAULT]                    a mapping of texts
#   [mapping], [mappings], [list]        passed on to Kubernetes; a default is optional
#   [refused, ADVICE, HARMLESS...]       stops the installation unless it is empty, false or harmless
#   [quiet]                              has no effect, and needs no note
#
# The rule for "*" applies to the unknown keys of a section. Without it, they have no effect, and the notes name them.
rules:
  replicaCount: [number, 3, 0, 9]
  image:
    registry: [text, ""]
    repository: [text, quorate]
    tag: [text, ""]
    digest: [text, ""]
    pullPolicy: [choice, IfNotPresent, Always, Never]
    pullSecrets: [list]
  settings: [labels, {}]
  insecure: [switch, false]
  tls:
    existingSecret: [text, ""]
    certManager:
      issuerRef: [mapping]
      duration: [text, 2160h]
      "*": &unknown [refused, "The chart has no such value. Check its spelling"]
    client: &tlsOfBitnami
      enabled: &keystore [refused, "Use tls.existingSecret with a certificate in PEM format"]
      "*": [quiet]
    quorum: *tlsOfBitnami
    resources: [quiet]
    resourcesPreset: [quiet]
    "*": *unknown
  auth:
    required: [switch, false]
    existingSecret: [text, ""]
    enabled: &sasl [refused, "The chart does not set up SASL from this value. Use auth.required"]
    clientUser: [quiet]
    clientPassword: [quiet]
    serverUsers: [quiet]
    serverPasswords: [quiet]
    client: { enabled: *sasl, "*": [quiet] }
    # The servers always authenticate each other, with the secret of the chart.
    quorum: [quiet]
    "*": *unknown
  persistence:
    enabled: [switch, true]
    storageClass: [text, ""]
    accessModes: [list, [ReadWriteOnce]]
    size: [text, 8Gi, '^([0-9.]+[GT]i?|[0-9]{4,}Mi?|[0-9]{10,})$', "at least 1G, because a server keeps 512 MiB free"]
    annotations: &labels [labels, {}]
    labels: *labels
    selector: [mapping]
    existingClaim: [text, ""]
    dataLogDir: { size: [text, 8Gi], existingClaim: [text, ""], selector: [mapping] }
    datalog: { size: [text, ""] }
    "*": *unknown
  dataLogDir: [text, ""]
  volumePermissions: { enabled: [switch, false], "*": [quiet] }
  backup:
    enabled: [switch, false]
    schedule: [text, 17 2 * * *]
    keepDays: [number, 7, 1, 100000]
    storageClass: [text, ""]
    size: [text, 8Gi]
    existingClaim: [text, ""]
    "*": *unknown
  restore:
    from: [text, "", '^[A-Za-z0-9._/-]*$', the name of a file]
    existingClaim: [text, ""]
    "*": *unknown
  metrics:
    enabled: [switch, false]
    selector: [text, "", '^(\w+ ?[=!~]{1,2} ?"[^"'' ]*",? ?)+$', 'label matchers such as job="quorate"']
    service:
      enabled: [switch, true]
      port: [number, 9141, 1, 65535]
      annotations: *labels
    serviceMonitor:
      enabled: [switch, null]
      interval: [text, 15s]
      scrapeTimeout: [text, ""]
      additionalLabels: *labels
      selector: *labels
      relabelings: [mappings]
      metricRelabelings: [mappings]
    prometheusRule:
      enabled: [switch, null]
      namespace: [text, ""]
      additionalLabels: *labels
      selector: *labels
    dashboardLabels: [labels, { grafana_dashboard: "1" }]
  ingress:
    enabled: [switch, false]
    hostname: [text, "", '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$', a host name]
    ingressClassName: [text, ""]
    annotations: *labels
    tls: [switch, true]
    existingSecret: [text, ""]
    "*": *unknown
  networkPolicy:
    enabled: [switch, true]
    allowExternal: [switch, true]
    extraIngress: [mappings]
    ingressNSMatchLabels: *labels
    ingressNSPodMatchLabels: *labels
    allowExternalEgress: [switch, true]
    extraEgress: [mappings]
    "*": *unknown
  pdb:
    create: [switch, true]
    maxUnavailable: &budget [text, "", '^[0-9]+%?$', a number or a percentage]
    minAvailable: *budget
  service:
    type: [choice, ClusterIP, NodePort, LoadBalancer]
    annotations: *labels
    ports: { client: [number, 2181, 1, 65535], "*": [quiet] }
    nodePorts: { client: [number, null, 0, 65535] }
    clusterIP: [text, ""]
    loadBalancerIP: [text, ""]
    loadBalancerSourceRanges: [list]
    externalTrafficPolicy: [choice, Cluster, Local]
    sessionAffinity: [choice, None, ClientIP]
    sessionAffinityConfig: [mapping]
    extraPorts: [mappings]
    disableBaseClientPort: [refused, "There is one client port. Use tls.existingSecret to require TLS on it"]
    tls: { client_enable: *keystore, quorum_enable: *keystore, "*": [quiet] }
    tlsClientPort: [quiet]
    headless:
      publishNotReadyAddresses: [quiet]
      annotations: *labels
      servicenameOverride: &name [text, "", '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$', "lower-case letters, digits and hyphens"]
  containerPorts:
    client: [number, 2181, 1, 65535]
    follower: [number, 2888, 1, 65535]
    adminServer: [number, 9181, 1, 65535]
    metrics: [number, 9141, 1, 65535]
    "*": [quiet]
  serviceAccount:
    create: [switch, true]
    name: [text, ""]
    annotations: *labels
    automountServiceAccountToken: [switch, true]
  automountServiceAccountToken: [switch, true]
  resources: [mapping]
  heapSize: [number, null, 64, 10000000]
  jvmFlags: [text, ""]
  logLevel: [choice, INFO, TRACE, DEBUG, WARN, ERROR]
  logFormat: [choice, text, json]
  fourlwCommandsWhitelist: [text, "srvr, mntr, ruok, isro"]
  tickTime: [number, null, 100, 1000000]
  maxSessionTimeout: [number, null, -1, 2147483647]
  maxClientCnxns: [number, null, 0, 2147483647]
  snapCount: [number, null, 100, 2147483647]
  autopurge: { snapRetainCount: [number, null, 0, 2147483647], purgeInterval: [quiet] }
  podAntiAffinityPreset: [choice, soft, hard, ""]
  podAffinityPreset: [choice, "", soft, hard]
  nodeAffinityPreset: { type: [choice, "", soft, hard], key: [text, ""], values: [list] }
  affinity: [mapping]
  topologySpreadConstraints: [mappings]
  nodeSelector: *labels
  tolerations: [mappings]
  priorityClassName: [text, ""]
  schedulerName: [text, ""]
  hostAliases: [mappings]
  dnsPolicy: [text, ""]
  dnsConfig: [mapping]
  revisionHistoryLimit: [number, 10, 0, 2147483647]
  updateStrategy:
    type: [choice, RollingUpdate, OnDelete]
    rollingUpdate: { partition: [number, 0, 0, 2147483647] }
  podSecurityContext: [mapping]
  containerSecurityContext: [mapping]
  securityContext: [mapping]
  startupProbe: &probe
    enabled: [switch, true]
    initialDelaySeconds: [number, null, 0, 2147483647]
    periodSeconds: &positive [number, null, 1, 2147483647]
    timeoutSeconds: *positive
    failureThreshold: *positive
    successThreshold: *positive
    probeCommandTimeout: [quiet]
  livenessProbe: *probe
  readinessProbe: *probe
  diagnosticMode: { enabled: [switch, false], "*": [quiet] }
  nameOverride: *name
  fullnameOverride: *name
  namespaceOverride: *name
  clusterDomain: [text, cluster.local, '^[A-Za-z0-9.-]+$', a domain]
  minServerId: [number, 1, 0, 1000000]
  commonLabels: *labels
  commonAnnotations: *labels
  podLabels: *labels
  podAnnotations: *labels
  extraEnvVars: [mappings]
  extraEnvVarsCM: [text, ""]
  extraEnvVarsSecret: [text, ""]
  extraVolumes: [mappings]
  extraVolumeMounts: [mappings]
  initContainers: [mappings]
  sidecars: [mappings]
  extraDeploy: [mappings]
  global:
    imageRegistry: [text, ""]
    imagePullSecrets: [list]
    storageClass: [text, ""]
    defaultStorageClass: [text, ""]
    compatibility:
      openshift: { adaptSecurityContext: [choice, disabled, auto, force] }
      "*": [quiet]
    "*": [quiet]
  tlsContainerPort: [quiet]
  allowAnonymousLogin: [switch, true]
  configuration: &zooCfg [refused, "A zoo.cfg can contain logins and addresses. Write its settings in settings"]
  config: *zooCfg
  existingConfigmap: *zooCfg
  zooServers: [refused, "The members are the pods of this release"]
  command: [refused, "The chart starts the server itself", [/scripts/setup.sh]]
  args: [refused, "The chart starts the server itself"]
  replicas: [refused, Use replicaCount]
  # Parent charts read these themselves.
  enabled: [quiet]
  url: [quiet]
  urlOverride: [quiet]
  port: [quiet]

# Names in older versions of Bitnami's chart and in Pinot's chart. They apply if the new name has its default.
otherNames:
  service.ports.client: [service.port]
  containerPorts.client: [containerPort]
  containerPorts.follower: [followerContainerPort, followerPort]
  containerPorts.metrics: [metrics.containerPort]
  fourlwCommandsWhitelist: [fourLetterWordsWhitelist]
  persistence.size: [persistence.data.size]
  persistence.accessModes: [persistence.accessMode]
  pdb.maxUnavailable: [podDisruptionBudget.maxUnavailable]
  pdb.minAvailable: [podDisruptionBudget.minAvailable]
  updateStrategy.type: [updateStrategy]
  updateStrategy.rollingUpdate.partition: [rollingUpdatePartition]
  extraEnvVars: [extraEnv]
