# Alert rules for Prometheus. They expect one ensemble for each namespace in the job "quorate".
groups:
  - name: quorate
    rules:
      - alert: QuorateNoQuorum
        expr: >-
          (max by (namespace, job) (quorate_server_serving{job="quorate"})
          or max by (namespace, job) (up{job="quorate"}) * 0) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No server of the ensemble serves clients."
          runbook: docs/operations/runbook.md#no-quorum
      - alert: QuorateAlarm
        expr: quorate_server_alarm{job="quorate"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Server {{ $labels.server }} needs an operator. quorate status shows the reason."
          runbook: docs/operations/runbook.md#reading-the-status
      - alert: QuorateServerDown
        expr: up{job="quorate"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus cannot read the metrics of {{ $labels.instance }}."
          runbook: docs/operations/runbook.md#a-server-does-not-start
      - alert: QuorateMetricsMissing
        expr: absent(up{job="quorate"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus knows no server of the ensemble, so no other alert can fire."
          runbook: docs/operations/runbook.md#no-metrics
      - alert: QuorateServerNotServing
        expr: quorate_server_serving{job="quorate"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Server {{ $labels.server }} runs, but serves no clients."
          runbook: docs/operations/runbook.md#reading-the-status
      - alert: QuorateMemberUnreachable
        expr: >-
          quorate_server_peer_linked{job="quorate"} == 0
          and on (job, instance) quorate_server_role{job="quorate",role="leader"} == 1
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "The leader has no connection to server {{ $labels.peer }}. Another failure can stop the ensemble."
          runbook: docs/operations/runbook.md#reading-the-status
      - alert: QuorateServerHangs
        expr: quorate_server_turn_age_seconds{job="quorate"} > 10
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Server {{ $labels.server }} makes no progress."
          runbook: docs/operations/runbook.md#a-frozen-server
      - alert: QuorateServerLags
        expr: quorate_server_lag_seconds{job="quorate"} > 10
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Server {{ $labels.server }} is more than 10 s behind the leader."
          runbook: docs/operations/runbook.md#full-disk-slow-disk
      - alert: QuorateFrequentElections
        expr: max by (namespace, job) (increase(quorate_server_leader_changes_total{job="quorate"}[1h])) > 6
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The leader has changed more than six times in an hour."
          runbook: docs/operations/runbook.md#a-frozen-server
      - alert: QuorateSlowDisk
        expr: histogram_quantile(0.99, rate(quorate_server_log_sync_seconds_bucket{job="quorate"}[5m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "More than 1 % of the disk syncs of server {{ $labels.server }} take over 100 ms."
          runbook: docs/operations/runbook.md#full-disk-slow-disk
      - alert: QuorateDiskFilling
        expr: quorate_server_disk_usable_bytes{job="quorate"} >= 0 < 2^30
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The disk of server {{ $labels.server }} has less than 1 GiB free."
          runbook: docs/operations/runbook.md#full-disk-slow-disk
      - alert: QuorateMemoryFilling
        expr: >-
          quorate_server_state_bytes{job="quorate"} > on (job, instance) group_left
          sum by (job, instance) (jvm_memory_max_bytes{job="quorate",area="heap"} > 0) / 3
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The data takes more than a third of the heap of server {{ $labels.server }}."
          runbook: docs/operations/runbook.md#full-memory
      - alert: QuorateCertificateExpiring
        expr: quorate_server_tls_expiry_seconds{job="quorate"} < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A certificate of server {{ $labels.server }} expires within 14 days."
          runbook: docs/operations/runbook.md#a-certificate-expires
      - alert: QuorateBackupOld
        expr: min by (namespace, job) (quorate_server_backup_age_seconds{job="quorate"}) > 26 * 3600 < +Inf
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The newest backup is more than 26 hours old."
          runbook: docs/operations/runbook.md#no-recent-backup
      - alert: QuorateNoBackup
        expr: min by (namespace, job) (quorate_server_backup_age_seconds{job="quorate"}) == +Inf
        for: 26h
        labels: { severity: warning }
        annotations:
          summary: "No server knows of a backup."
          runbook: docs/operations/runbook.md#no-recent-backup
      - alert: QuorateAuditLinesLost
        expr: delta(quorate_server_audit_lost{job="quorate"}[15m]) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Server {{ $labels.server }} loses lines of its audit log."
          runbook: docs/operations/runbook.md#full-disk-slow-disk
      - alert: QuorateServiceUnavailable
        expr: max by (namespace, job) (quorate_server_services_unavailable{job="quorate"} and quorate_server_serving{job="quorate"} == 1) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A service has callers, but no available instance. The console names it."
          runbook: docs/operations/runbook.md#a-service-without-instances
      - alert: QuorateServiceOnMissingInstances
        expr: max by (namespace, job) (quorate_server_services_on_missing{job="quorate"} and quorate_server_serving{job="quorate"} == 1) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The calls of a service go to instances that have crashed or are cut off. The console names it."
          runbook: docs/operations/runbook.md#missing-instances
      - alert: QuorateJobOverdue
        expr: max by (namespace, job) (quorate_server_jobs_overdue{job="quorate"} and quorate_server_serving{job="quorate"} == 1) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A scheduled job has not begun its run. The console and 'quorate job list' name it."
          runbook: docs/operations/runbook.md#an-overdue-job
      - alert: QuorateJobFailed
        expr: max by (namespace, job) (quorate_server_jobs_failed{job="quorate"} and quorate_server_serving{job="quorate"} == 1) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A scheduled job has a failure that nobody has repeated or dismissed. The console and 'quorate job list' name it."
          runbook: docs/operations/runbook.md#a-failed-job
      - alert: QuorateQueueBacklog
        expr: max by (namespace, job) (quorate_server_queues_backlog_age_seconds{job="quorate"} and quorate_server_serving{job="quorate"} == 1) > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Items of a queue have been due for more than ten minutes. The console and 'quorate queue list' name it."
          runbook: docs/operations/runbook.md#an-old-backlog
      - alert: QuorateQueueDeadLetters
        expr: max by (namespace, job) (quorate_server_queues_dead_letters{job="quorate"} and quorate_server_serving{job="quorate"} == 1) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A queue has dead letters. One with a key blocks all later items of that key until somebody retries or deletes it. The console and 'quorate queue list' name the queue."
          runbook: docs/operations/runbook.md#dead-letters
      - alert: QuorateConfigRejected
        expr: max by (namespace, job) (quorate_server_config_rejecting{job="quorate"} and quorate_server_serving{job="quorate"} == 1) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Processes reject their stored configuration, so new ones may not start. The console names them."
          runbook: docs/operations/runbook.md#rejected-configuration
      - alert: QuorateConfigNeedsRestart
        expr: max by (namespace, job) (quorate_server_config_needing_restart{job="quorate"} and quorate_server_serving{job="quorate"} == 1) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Processes are still unhealthy after a rollback, and need a restart. The console names them."
          runbook: docs/operations/runbook.md#processes-that-need-a-restart
      - alert: QuorateMixedReleases
        expr: count by (namespace, job) (count by (namespace, job, version) (quorate_server_release{job="quorate"})) > 1
        for: 24h
        labels: { severity: info }
        annotations:
          summary: "The servers have run different releases for a day."
          runbook: docs/operations/runbook.md#an-unfinished-upgrade
