# Alerts for one Surestate cluster. Each runbook_url is a path in the manual; prefix it with the address at which you serve that.
groups:
  - name: surestate
    rules:
      - alert: SurestateServerDown
        expr: up{job="surestate"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} does not answer
          runbook_url: docs/operate/runbook.md#surestateserverdown
      - alert: SurestateNoLeader
        expr: absent(surestate_leader == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No server leads; the cluster accepts no changes
          runbook_url: docs/operate/runbook.md#surestatenoleader
      - alert: SurestateQuorumAtRisk
        expr: surestate_cluster_servers_reachable <= floor(surestate_servers / 2) + 1 and surestate_cluster_servers_reachable < surestate_servers
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: One more server failure stops the cluster
          runbook_url: docs/operate/runbook.md#surestatequorumatrisk
      - alert: SurestateFrequentElections
        expr: max(increase(surestate_leader_changes_total[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: The leader changes often
          runbook_url: docs/operate/runbook.md#surestatefrequentelections
      - alert: SurestateReplicaDiverged
        expr: max by (server) (surestate_replica_mismatch) == 1
        labels: {severity: critical}
        annotations:
          summary: The state of server {{ $labels.server }} differs from another one
          runbook_url: docs/operate/runbook.md#surestatereplicadiverged
      - alert: SurestateApplyStalled
        expr: surestate_apply_backlog > 0 and changes(surestate_revision[2m]) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} applies nothing
          runbook_url: docs/operate/runbook.md#surestateapplystalled
      - alert: SurestateSlowFsync
        expr: histogram_quantile(0.99, rate(surestate_log_fsync_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} is slow
          runbook_url: docs/operate/runbook.md#surestateslowfsync
      - alert: SurestateSlowCommits
        expr: histogram_quantile(0.99, rate(surestate_commit_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Commits on {{ $labels.instance }} are slow
          runbook_url: docs/operate/runbook.md#surestateslowcommits
      - alert: SurestateRequestErrors
        expr: sum by (instance) (rate(surestate_requests_total{code=~"INTERNAL|UNKNOWN|UNAVAILABLE|DEADLINE_EXCEEDED",method!~"(Peers|Agents)/.*"}[5m])) / sum by (instance) (rate(surestate_requests_total{method!~"(Peers|Agents)/.*|Cluster/GetDigest"}[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 5% of the calls to {{ $labels.instance }} fail
          runbook_url: docs/operate/runbook.md#surestaterequesterrors
      - alert: SurestateLeaderLoopBusy
        expr: sum by (instance) (rate(surestate_controller_seconds_total[5m])) > 0.8
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The controllers of {{ $labels.instance }} have little time left
          runbook_url: docs/operate/runbook.md#surestateleaderloopbusy
      - alert: SurestateSchedulerSlow
        expr: histogram_quantile(0.99, rate(surestate_scheduler_pass_duration_seconds_bucket[5m])) > 2.5 or surestate_scheduler_running_pass_seconds > 2.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The scheduler's passes on {{ $labels.instance }} are slow
          runbook_url: docs/operate/runbook.md#surestateschedulerslow
      - alert: SurestateJobsSetAside
        expr: max(surestate_scheduler_jobs_set_aside) > 0
        labels: {severity: warning}
        annotations:
          summary: The scheduler leaves out jobs because a pass failed on them or their key is missing
          runbook_url: docs/operate/runbook.md#surestatejobssetaside
      - alert: SurestatePlannerFailed
        expr: sum by (instance, planner) (increase(surestate_planner_failures_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: The planner {{ $labels.planner }} on {{ $labels.instance }} has failed
          runbook_url: docs/operate/runbook.md#surestateplannerfailed
      - alert: SurestateDiskLow
        expr: surestate_disk_free_bytes < 1024 * 1024 * 1024 or surestate_disk_free_bytes < 0.1 * surestate_disk_size_bytes
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.instance }} is almost full
          runbook_url: docs/operate/runbook.md#surestatedisklow
      - alert: SurestateStateNearLimit
        expr: surestate_state_bytes > 0.8 * surestate_state_limit_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} will soon refuse jobs
          runbook_url: docs/operate/runbook.md#surestatestatenearlimit
      - alert: SurestateSnapshotStale
        expr: time() - surestate_snapshot_timestamp_seconds > 6 * 3600 and surestate_revision - surestate_snapshot_revision > 1000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} writes no snapshots
          runbook_url: docs/operate/runbook.md#surestatesnapshotstale
      - alert: SurestateBackupStale
        expr: time() - max(surestate_backup_timestamp_seconds) > 2 * min(surestate_backup_interval_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Scheduled backups are not being written
          runbook_url: docs/operate/runbook.md#surestatebackupstale
      - alert: SurestateCertificateExpiring
        expr: surestate_tls_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ $labels.instance }} expires within 30 days
          runbook_url: docs/operate/runbook.md#surestatecertificateexpiring
      - alert: SurestateAuthorityExpiring
        expr: surestate_tls_ca_expiry_timestamp_seconds - time() < 90 * 86400
        labels: {severity: warning}
        annotations:
          summary: An authority that {{ $labels.instance }} trusts expires within 90 days
          runbook_url: docs/operate/runbook.md#surestateauthorityexpiring
      - alert: SurestateCredentialExpiring
        expr: max by (kind, name) (surestate_credential_expiry_timestamp_seconds) - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.kind }} credential of {{ $labels.name }} expires within 30 days
          runbook_url: docs/operate/runbook.md#surestatecredentialexpiring
      - alert: SurestateCollateralExpiring
        expr: max by (kind, name) (surestate_collateral_expiry_timestamp_seconds) - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.kind }} collateral of {{ $labels.name }} expires within 14 days
          runbook_url: docs/operate/runbook.md#surestatecollateralexpiring
      - alert: SurestateCertificateUnusable
        expr: surestate_tls_reload_failed == 1 or surestate_login_tls_reload_failed == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The new certificate files of {{ or $labels.name $labels.instance }} are unusable
          runbook_url: docs/operate/runbook.md#surestatecertificateunusable
      - alert: SurestateInsecure
        expr: surestate_insecure == 1
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} is open to the network without authentication
          runbook_url: docs/operate/runbook.md#surestateinsecure
      - alert: SurestateDomainLost
        expr: count by (domain, name) (max by (domain, name, node) (surestate_cluster_domain_lost_node))
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Domain {{ $labels.name }} has lost {{ $value }} nodes
          description: >-
            Jobs that they held:
            {{- range printf "max by (tenant, job_name) (surestate_cluster_domain_lost_job{name=%q})" $labels.name | query | sortByLabel "job_name" }}
            {{ .Labels.tenant }}/{{ .Labels.job_name }}{{ else }} none known{{ end }}
          runbook_url: docs/operate/runbook.md#surestatedomainlost
      - alert: SurestateNodeLost
        expr: max by (node) (surestate_node_state{state="lost"}) unless on (node) surestate_cluster_domain_lost_node
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} is lost
          runbook_url: docs/operate/runbook.md#surestatenodelost
      - alert: SurestateNodeUnhealthy
        expr: max by (node) (surestate_node_state{state="unhealthy"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} stays unhealthy
          runbook_url: docs/operate/runbook.md#surestatenodeunhealthy
      - alert: SurestateManyNodesUnavailable
        # The nodes of a single lost domain do not count, since it has an alert of its own.
        expr: >-
          sum(surestate_cluster_nodes{state=~"suspected|lost|cordoned|draining|unhealthy"})
          - (sum(surestate_cluster_domain_lost_node) and count(count by (domain) (surestate_cluster_domain_lost_node)) == 1 or vector(0))
          > 1 + 0.1 * sum(surestate_cluster_nodes{state!~"planned|fenced"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: More than a tenth of the nodes take no tasks
          runbook_url: docs/operate/runbook.md#surestatemanynodesunavailable
      - alert: SurestateMaintenanceFailed
        expr: max by (maintenance) (surestate_cluster_maintenance_batches{phase="failed"}) > 0
        labels: {severity: warning}
        annotations:
          summary: Maintenance {{ $labels.maintenance }} has stopped
          runbook_url: docs/operate/runbook.md#surestatemaintenancefailed
      - alert: SurestateNodeConditions
        expr: max by (condition) (surestate_cluster_node_conditions) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Nodes have the condition {{ $labels.condition }}
          runbook_url: docs/operate/runbook.md#surestatenodeconditions
      - alert: SurestateDevicesQuarantined
        expr: sum by (model) (surestate_cluster_devices{state="quarantined"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Devices of the model {{ $labels.model }} are quarantined
          runbook_url: docs/operate/runbook.md#surestatedevicesquarantined
      - alert: SurestateJobStalled
        expr: max by (tenant, job_name, rank, node) (surestate_cluster_job_stalled) == 1
        labels: {severity: warning}
        annotations:
          summary: Job {{ $labels.tenant }}/{{ $labels.job_name }} has stalled{{ if $labels.node }}; rank {{ $labels.rank }} on node {{ $labels.node }} is suspect{{ end }}
          runbook_url: docs/operate/runbook.md#surestatejobstalled
      - alert: SurestateJobWaitsLong
        expr: max by (tenant) (surestate_cluster_tenant_oldest_wait_seconds) > 2 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A job of tenant {{ $labels.tenant }} was submitted more than two days ago and waits
          runbook_url: docs/operate/runbook.md#surestatejobwaitslong
