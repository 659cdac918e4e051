# The section zookeeper of sentry-kubernetes/charts, charts/sentry/values.yaml, version 25.20.0.
{enabled: true, nameOverride: zookeeper-clickhouse, replicaCount: 1}
