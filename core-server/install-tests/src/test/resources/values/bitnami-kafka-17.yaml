# The section zookeeper of bitnami/charts, bitnami/kafka/values.yaml, version 17.2.1.
enabled: true
replicaCount: 1
auth: {enabled: false, clientUser: '', clientPassword: '', serverUsers: '', serverPasswords: ''}
persistence:
  enabled: true
  storageClass: ''
  accessModes: [ReadWriteOnce]
  size: 8Gi
