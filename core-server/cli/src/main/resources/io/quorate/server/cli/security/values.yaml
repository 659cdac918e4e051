# Written by quorate init. The certificate is valid only for these three names.
fullnameOverride: "%1$s"
namespaceOverride: "%2$s"
clusterDomain: "%3$s"

tls:
  existingSecret: "%1$s-init"
auth:
  required: true
  existingSecret: "%1$s-init"
backup:
  enabled: true
metrics:
  enabled: true
