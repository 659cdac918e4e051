# promtool test rules alerts-test.yaml. Each case checks all firing alerts: before it is due, and after.
rule_files: [chart/files/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: no quorum
    interval: 1m
    input_series:
      - { series: 'up{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x4 0+0x20' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="QuorateNoQuorum"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="QuorateNoQuorum"}', value: 1 }
          - { labels: '{alertname="QuorateServerNotServing"}', value: 1 }
  - name: all servers are down
    interval: 1m
    input_series:
      - { series: 'up{job="quorate",instance="n1"}', values: '1+0x4 0+0x20' }
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x4 stale' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="QuorateNoQuorum"}', value: 1 }
          - { labels: '{alertname="QuorateServerDown"}', value: 1 }
  - name: one server restarts, and later stays down
    interval: 1m
    input_series:
      - { series: 'up{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_role{job="quorate",instance="n1",role="leader"}', values: '1+0x60' }
      - { series: 'up{job="quorate",instance="n2"}', values: '1 0 1+0x5 0+0x20' }
      - { series: 'quorate_server_peer_linked{job="quorate",instance="n1",peer="2"}', values: '1 0 1+0x5 0+0x20' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - { labels: '{alertname="QuorateServerDown"}', value: 1 }
          - { labels: '{alertname="QuorateMemberUnreachable"}', value: 1 }
  - name: no targets
    interval: 1m
    input_series:
      - { series: 'other{job="quorate",instance="n1"}', values: '1+0x20' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - { labels: '{alertname="QuorateMetricsMissing"}', value: 1 }
  - name: alarm, hang and lag
    interval: 1m
    input_series:
      - { series: 'up{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_alarm{job="quorate",instance="n1"}', values: '0+0x10 1+0x30' }
      - { series: 'quorate_server_turn_age_seconds{job="quorate",instance="n1"}', values: '0+0x10 60+0x30' }
      - { series: 'quorate_server_lag_seconds{job="quorate",instance="n1"}', values: '9+0x10 11+0x30' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="QuorateAlarm"}', value: 1 }
          - { labels: '{alertname="QuorateServerHangs"}', value: 1 }
          - { labels: '{alertname="QuorateServerLags"}', value: 1 }
  - name: elections
    interval: 1m
    input_series:
      - { series: 'up{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_leader_changes_total{job="quorate",instance="n1"}', values: '0 1 2 3+0x10 4+1x30' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="QuorateFrequentElections"}', value: 1 }
  - name: slow disk
    interval: 1m
    input_series:
      - { series: 'up{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_log_sync_seconds_bucket{job="quorate",instance="n1",le="0.1"}', values: '0+100x10 1000+50x30' }
      - { series: 'quorate_server_log_sync_seconds_bucket{job="quorate",instance="n1",le="1.0"}', values: '0+100x42' }
      - { series: 'quorate_server_log_sync_seconds_bucket{job="quorate",instance="n1",le="+Inf"}', values: '0+100x42' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="QuorateSlowDisk"}', value: 1 }
  - name: disk and memory fill up
    interval: 1m
    input_series:
      - { series: 'up{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_disk_usable_bytes{job="quorate",instance="n1"}', values: '2000000000+0x10 900000000+0x30' }
      - { series: 'quorate_server_disk_usable_bytes{job="quorate",instance="n2"}', values: '-1+0x40' }
      - { series: 'quorate_server_state_bytes{job="quorate",instance="n1"}', values: '30+0x10 40+0x30' }
      - { series: 'jvm_memory_max_bytes{job="quorate",instance="n1",area="heap",id="old"}', values: '100+0x40' }
      - { series: 'jvm_memory_max_bytes{job="quorate",instance="n1",area="heap",id="eden"}', values: '-1+0x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="QuorateDiskFilling"}', value: 1 }
          - { labels: '{alertname="QuorateMemoryFilling"}', value: 1 }
  - name: certificate and audit log
    interval: 1m
    input_series:
      - { series: 'up{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x60' }
      - { series: 'quorate_server_tls_expiry_seconds{job="quorate",instance="n1"}', values: '2000000+0x10 1000000+0x30' }
      - { series: 'quorate_server_audit_lost{job="quorate",instance="n1"}', values: '0+0x10 1+1x30' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="QuorateCertificateExpiring"}', value: 1 }
          - { labels: '{alertname="QuorateAuditLinesLost"}', value: 1 }
  - name: backups stop
    interval: 1m
    input_series:
      - { series: 'up{job="quorate",instance="n1"}', values: '1+0x90' }
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x90' }
      - { series: 'quorate_server_backup_age_seconds{job="quorate",instance="n1"}', values: '93000+60x90' }
      - { series: 'quorate_server_backup_age_seconds{job="quorate",instance="n2"}', values: 'Inf+0x90' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - { labels: '{alertname="QuorateBackupOld"}', value: 1 }
  - name: no backup, and an unfinished upgrade
    interval: 1m
    input_series:
      - { series: 'up{job="quorate",instance="n1"}', values: '1+0x1600' }
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x1600' }
      - { series: 'quorate_server_backup_age_seconds{job="quorate",instance="n1"}', values: 'Inf+0x1600' }
      - { series: 'quorate_server_release{job="quorate",instance="n1",version="1"}', values: '1+0x1600' }
      - { series: 'quorate_server_release{job="quorate",instance="n2",version="2"}', values: '1+0x1600' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 23h
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1570m
        exp_samples:
          - { labels: '{alertname="QuorateNoBackup"}', value: 1 }
          - { labels: '{alertname="QuorateMixedReleases"}', value: 1 }
  - name: a service loses its instances, and only a serving server counts
    interval: 1m
    input_series:
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x20' }
      - { series: 'quorate_server_serving{job="quorate",instance="n2"}', values: '0+0x20' }
      - { series: 'quorate_server_services_on_missing{job="quorate",instance="n1"}', values: '1+0x9 0+0x10' }
      - { series: 'quorate_server_services_on_missing{job="quorate",instance="n2"}', values: '1+0x20' }
      - { series: 'quorate_server_services_unavailable{job="quorate",instance="n1"}', values: '0+0x9 1+0x10' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"QuorateService.*"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="QuorateServiceOnMissingInstances"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"QuorateService.*"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="QuorateServiceUnavailable"}', value: 1 }
  - name: a job is overdue for ten minutes, and then fails
    interval: 1m
    input_series:
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x20' }
      - { series: 'quorate_server_jobs_overdue{job="quorate",instance="n1"}', values: '1+0x9 0+0x10' }
      - { series: 'quorate_server_jobs_failed{job="quorate",instance="n1"}', values: '0+0x9 1+0x10' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"QuorateJob.*"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="QuorateJobOverdue"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"QuorateJob.*"})
        eval_time: 18m
        exp_samples:
          - { labels: '{alertname="QuorateJobFailed"}', value: 1 }
  - name: a backlog grows old, and later a dead letter stays; a server that is cut off does not count
    interval: 1m
    input_series:
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x30' }
      - { series: 'quorate_server_serving{job="quorate",instance="n2"}', values: '0+0x30' }
      - { series: 'quorate_server_queues_backlog_age_seconds{job="quorate",instance="n1"}', values: '0+60x19 0+0x10' }
      - { series: 'quorate_server_queues_backlog_age_seconds{job="quorate",instance="n2"}', values: '900+60x30' }
      - { series: 'quorate_server_queues_dead_letters{job="quorate",instance="n1"}', values: '0+0x19 1+0x10' }
      - { series: 'quorate_server_queues_dead_letters{job="quorate",instance="n2"}', values: '1+0x30' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"QuorateQueue.*"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"QuorateQueue.*"})
        eval_time: 18m
        exp_samples:
          - { labels: '{alertname="QuorateQueueBacklog"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"QuorateQueue.*"})
        eval_time: 28m
        exp_samples:
          - { labels: '{alertname="QuorateQueueDeadLetters"}', value: 1 }
  - name: processes reject a value for ten minutes, and nobody restarts another one
    interval: 1m
    input_series:
      - { series: 'quorate_server_serving{job="quorate",instance="n1"}', values: '1+0x70' }
      - { series: 'quorate_server_serving{job="quorate",instance="n2"}', values: '0+0x70' }
      - { series: 'quorate_server_config_rejecting{job="quorate",instance="n1"}', values: '12+0x9 0+0x60' }
      - { series: 'quorate_server_config_rejecting{job="quorate",instance="n2"}', values: '12+0x70' }
      - { series: 'quorate_server_config_needing_restart{job="quorate",instance="n1"}', values: '1+0x70' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"QuorateConfig.*"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="QuorateConfigRejected"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"QuorateConfig.*"})
        eval_time: 55m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname=~"QuorateConfig.*"})
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="QuorateConfigNeedsRestart"}', value: 1 }
