# The section zookeeper of apache/pinot, helm/pinot/values.yaml, commit 003b50b4.
enabled: true
urlOverride: my-zookeeper:2181/my-pinot
port: 2181
followerPort: 2888
electionPort: 3888
resources:
  requests: {memory: 1.25Gi}
replicaCount: 1
autopurge: {purgeInterval: 1, snapRetainCount: 5}
heapSize: '1024'
jvmFlags: -Djute.maxbuffer=4000000
tickTime: 2000
initLimit: 10
syncLimit: 5
maxClientCnxns: 60
fourLetterWordsWhitelist: srvr,mntr,ruok,conf
adminServer: {enabled: false, port: 8080}
probes:
  livenessEnabled: true
  liveness: {initialDelaySeconds: 30, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
  readinessEnabled: true
  readiness: {initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
persistence:
  enabled: true
  accessMode: ReadWriteOnce
  storageClass: ''
  size: 8Gi
  data: {size: 8Gi}
  datalog: {size: 8Gi}
image: {repository: zookeeper, tag: 3.9.3, pullPolicy: IfNotPresent}
affinity: {}
nodeSelector: {}
tolerations: []
podAnnotations: {}
podSecurityContext: {}
containerSecurityContext: {}
extraEnv: []
