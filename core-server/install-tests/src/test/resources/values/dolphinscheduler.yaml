# The section zookeeper of apache/dolphinscheduler, deploy/kubernetes/dolphinscheduler/values.yaml, commit 00454c32.
enabled: true
service: {port: 2181}
fourlwCommandsWhitelist: srvr,ruok,wchs,cons
persistence: {enabled: false, size: 20Gi, storageClass: '-'}
image: {registry: docker.io, repository: bitnamilegacy/zookeeper, tag: 3.8.4}
