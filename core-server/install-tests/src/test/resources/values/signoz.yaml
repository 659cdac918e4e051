# The section zookeeper of SigNoz/charts, charts/clickhouse/values.yaml, version 24.1.18.
enabled: true
image: {registry: null, repository: signoz/zookeeper, tag: 3.7.1}
nameOverride: ''
fullnameOverride: ''
namespaceOverride: ''
podAnnotations: {}
autopurge: {purgeInterval: 1}
metrics:
  enabled: false
  service:
    enabled: true
    annotations: {}
minServerId: 1
replicaCount: 1
pdb: {create: false}
persistence:
  enabled: true
  existingClaim: ''
  storageClass: null
  accessModes: [ReadWriteOnce]
  size: 8Gi
  annotations: {}
resources:
  limits: {}
  requests: {memory: 256Mi, cpu: 100m}
