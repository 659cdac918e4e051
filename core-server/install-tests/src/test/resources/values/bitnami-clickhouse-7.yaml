# The section zookeeper of bitnami/charts, bitnami/clickhouse/values.yaml, version 7.1.4.
enabled: true
replicaCount: 3
service:
  ports: {client: 2181}
resourcesPreset: micro
resources: {}
