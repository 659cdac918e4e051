# The section zookeeper of bitnami/charts, bitnami/kafka/values.yaml, version 31.1.1.
enabled: false
replicaCount: 1
auth:
  client: {enabled: false, clientUser: '', clientPassword: '', serverUsers: '', serverPasswords: ''}
persistence:
  enabled: true
  storageClass: ''
  accessModes: [ReadWriteOnce]
  size: 8Gi
