# The section zookeeper of cetic/helm-nifi, values.yaml, version 1.2.1.
{enabled: true, url: '', port: 2181, replicaCount: 3}
