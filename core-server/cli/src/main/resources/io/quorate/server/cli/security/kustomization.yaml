# Written by quorate init. Apply it again after you have renewed the certificate or changed the users.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: "%2$s"
secretGenerator:
  - name: "%1$s-init"
    options: { disableNameSuffixHash: true }
    files:
      - servers/ca.crt
      - servers/tls.crt
      - servers/tls.key
      - servers/peer.secret
      - servers/users
      - servers/backup.token
      - admin.token=admin/token
      - monitoring.token=monitoring/token
