# Written by quorate init. Use this file as it is, or copy its entries to your own.
global: { evaluation_interval: 15s }
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: quorate # The rules select this name.
    scrape_interval: 15s
    scheme: https
    tls_config: { ca_file: ca.crt }
    authorization: { credentials_file: token }
    static_configs: [{ targets: ["%s"] }]
