# The section zookeeper of bitnami/charts, bitnami/solr/values.yaml, version 9.6.11.
enabled: true
fourlwCommandsWhitelist: srvr,mntr,conf,ruok
containerPorts: {client: 2181}
replicaCount: 3
persistence:
  enabled: true
  storageClass: ''
  accessModes: [ReadWriteOnce]
  size: 8Gi
