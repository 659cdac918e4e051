# The section zookeeper of asdf2014/druid-helm, charts/druid/values.yaml, version 37.0.2.
{enabled: true, heapSize: 1024}
