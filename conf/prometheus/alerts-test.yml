# Each alert fires on the first input and not on the second: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="surestate",instance="s1"}', values: '0+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateServerDown
        exp_alerts:
          - exp_labels: {severity: warning, job: surestate, instance: s1}
            exp_annotations:
              summary: Server s1 does not answer
              runbook_url: docs/operate/runbook.md#surestateserverdown
  - interval: 1m
    input_series:
      - {series: 'up{job="surestate",instance="s1"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateServerDown
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_leader{instance="s1"}', values: '0+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateNoLeader
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No server leads; the cluster accepts no changes
              runbook_url: docs/operate/runbook.md#surestatenoleader
  - interval: 1m
    input_series:
      - {series: 'surestate_leader{instance="s1"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateNoLeader
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_servers_reachable{instance="s1"}', values: '2+0x30'}
      - {series: 'surestate_servers{instance="s1"}', values: '3+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateQuorumAtRisk
        exp_alerts:
          - exp_labels: {severity: critical, instance: s1}
            exp_annotations:
              summary: One more server failure stops the cluster
              runbook_url: docs/operate/runbook.md#surestatequorumatrisk
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_servers_reachable{instance="s1"}', values: '4+0x30'}
      - {series: 'surestate_servers{instance="s1"}', values: '5+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateQuorumAtRisk
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_leader_changes_total{instance="s1"}', values: '0+1x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateFrequentElections
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The leader changes often
              runbook_url: docs/operate/runbook.md#surestatefrequentelections
  - interval: 1m
    input_series:
      - {series: 'surestate_leader_changes_total{instance="s1"}', values: '0+0x15 1x15'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateFrequentElections
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_replica_mismatch{instance="s1",server="s2"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateReplicaDiverged
        exp_alerts:
          - exp_labels: {severity: critical, server: s2}
            exp_annotations:
              summary: The state of server s2 differs from another one
              runbook_url: docs/operate/runbook.md#surestatereplicadiverged
  - interval: 1m
    input_series:
      - {series: 'surestate_replica_mismatch{instance="s1",server="s2"}', values: '0+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateReplicaDiverged
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_apply_backlog{instance="s1"}', values: '5+0x30'}
      - {series: 'surestate_revision{instance="s1"}', values: '9+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateApplyStalled
        exp_alerts:
          - exp_labels: {severity: critical, instance: s1}
            exp_annotations:
              summary: Server s1 applies nothing
              runbook_url: docs/operate/runbook.md#surestateapplystalled
  - interval: 1m
    input_series:
      - {series: 'surestate_apply_backlog{instance="s1"}', values: '5+0x30'}
      - {series: 'surestate_revision{instance="s1"}', values: '9+9x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateApplyStalled
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_log_fsync_duration_seconds_bucket{instance="s1",le="0.1"}', values: '0+30x30'}
      - {series: 'surestate_log_fsync_duration_seconds_bucket{instance="s1",le="2.5"}', values: '0+60x30'}
      - {series: 'surestate_log_fsync_duration_seconds_bucket{instance="s1",le="+Inf"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateSlowFsync
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1}
            exp_annotations:
              summary: The disk of s1 is slow
              runbook_url: docs/operate/runbook.md#surestateslowfsync
  - interval: 1m
    input_series:
      - {series: 'surestate_log_fsync_duration_seconds_bucket{instance="s1",le="0.1"}', values: '0+60x30'}
      - {series: 'surestate_log_fsync_duration_seconds_bucket{instance="s1",le="2.5"}', values: '0+60x30'}
      - {series: 'surestate_log_fsync_duration_seconds_bucket{instance="s1",le="+Inf"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateSlowFsync
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_commit_duration_seconds_bucket{instance="s1",le="0.1"}', values: '0+30x30'}
      - {series: 'surestate_commit_duration_seconds_bucket{instance="s1",le="2.5"}', values: '0+60x30'}
      - {series: 'surestate_commit_duration_seconds_bucket{instance="s1",le="+Inf"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateSlowCommits
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1}
            exp_annotations:
              summary: Commits on s1 are slow
              runbook_url: docs/operate/runbook.md#surestateslowcommits
  - interval: 1m
    input_series:
      - {series: 'surestate_commit_duration_seconds_bucket{instance="s1",le="0.1"}', values: '0+60x30'}
      - {series: 'surestate_commit_duration_seconds_bucket{instance="s1",le="2.5"}', values: '0+60x30'}
      - {series: 'surestate_commit_duration_seconds_bucket{instance="s1",le="+Inf"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateSlowCommits
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_requests_total{instance="s1",method="Jobs/GetJob",code="OK"}', values: '0+60x30'}
      - {series: 'surestate_requests_total{instance="s1",method="Jobs/GetJob",code="UNAVAILABLE"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateRequestErrors
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1}
            exp_annotations:
              summary: More than 5% of the calls to s1 fail
              runbook_url: docs/operate/runbook.md#surestaterequesterrors
  - interval: 1m
    input_series:
      - {series: 'surestate_requests_total{instance="s1",method="Jobs/GetJob",code="OK"}', values: '0+60x30'}
      - {series: 'surestate_requests_total{instance="s1",method="Jobs/GetJob",code="NOT_FOUND"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateRequestErrors
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_controller_seconds_total{instance="s1",controller="a"}', values: '0+57x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateLeaderLoopBusy
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1}
            exp_annotations:
              summary: The controllers of s1 have little time left
              runbook_url: docs/operate/runbook.md#surestateleaderloopbusy
  - interval: 1m
    input_series:
      - {series: 'surestate_controller_seconds_total{instance="s1",controller="a"}', values: '0+6x30'}
      - {series: 'surestate_controller_seconds_total{instance="s2",controller="a"}', values: '0+6x30'}
      - {series: 'surestate_planner_seconds_total{instance="s2",planner="a"}', values: '0+57x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateLeaderLoopBusy
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_scheduler_pass_duration_seconds_bucket{instance="s1",le="2.5"}', values: '0+5x30'}
      - {series: 'surestate_scheduler_pass_duration_seconds_bucket{instance="s1",le="10.0"}', values: '0+10x30'}
      - {series: 'surestate_scheduler_pass_duration_seconds_bucket{instance="s1",le="+Inf"}', values: '0+10x30'}
      - {series: 'surestate_scheduler_running_pass_seconds{instance="s1"}', values: '0+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateSchedulerSlow
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1}
            exp_annotations:
              summary: The scheduler's passes on s1 are slow
              runbook_url: docs/operate/runbook.md#surestateschedulerslow
  - interval: 1m
    input_series:
      - {series: 'surestate_scheduler_pass_duration_seconds_bucket{instance="s1",le="2.5"}', values: '9+0x30'}
      - {series: 'surestate_scheduler_pass_duration_seconds_bucket{instance="s1",le="10.0"}', values: '9+0x30'}
      - {series: 'surestate_scheduler_pass_duration_seconds_bucket{instance="s1",le="+Inf"}', values: '9+0x30'}
      - {series: 'surestate_scheduler_running_pass_seconds{instance="s1"}', values: '0+60x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateSchedulerSlow
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1}
            exp_annotations:
              summary: The scheduler's passes on s1 are slow
              runbook_url: docs/operate/runbook.md#surestateschedulerslow
  - interval: 1m
    input_series:
      - {series: 'surestate_scheduler_pass_duration_seconds_bucket{instance="s1",le="2.5"}', values: '0+10x30'}
      - {series: 'surestate_scheduler_pass_duration_seconds_bucket{instance="s1",le="10.0"}', values: '0+10x30'}
      - {series: 'surestate_scheduler_pass_duration_seconds_bucket{instance="s1",le="+Inf"}', values: '0+10x30'}
      - {series: 'surestate_scheduler_running_pass_seconds{instance="s1"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateSchedulerSlow
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_scheduler_jobs_set_aside{instance="s1"}', values: '0+0x20 1+0x9'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateJobsSetAside
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The scheduler leaves out jobs because a pass failed on them or their key is missing
              runbook_url: docs/operate/runbook.md#surestatejobssetaside
  - interval: 1m
    input_series:
      - {series: 'surestate_scheduler_jobs_set_aside{instance="s1"}', values: '1+0x20 0+0x9'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateJobsSetAside
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_planner_failures_total{instance="s1",planner="SchedulingLoop"}', values: '0+0x20 1+0x9'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestatePlannerFailed
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1, planner: SchedulingLoop}
            exp_annotations:
              summary: The planner SchedulingLoop on s1 has failed
              runbook_url: docs/operate/runbook.md#surestateplannerfailed
  - interval: 1m
    input_series:
      - {series: 'surestate_planner_failures_total{instance="s1",planner="SchedulingLoop"}', values: '0+0x2 1+0x27'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestatePlannerFailed
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_disk_free_bytes{instance="s1"}', values: '5000000000+0x30'}
      - {series: 'surestate_disk_size_bytes{instance="s1"}', values: '100000000000+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateDiskLow
        exp_alerts:
          - exp_labels: {severity: critical, instance: s1}
            exp_annotations:
              summary: The disk of s1 is almost full
              runbook_url: docs/operate/runbook.md#surestatedisklow
  - interval: 1m
    input_series:
      - {series: 'surestate_disk_free_bytes{instance="s1"}', values: '50000000000+0x30'}
      - {series: 'surestate_disk_size_bytes{instance="s1"}', values: '100000000000+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateDiskLow
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_state_bytes{instance="s1"}', values: '90+0x30'}
      - {series: 'surestate_state_limit_bytes{instance="s1"}', values: '100+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateStateNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1}
            exp_annotations:
              summary: Server s1 will soon refuse jobs
              runbook_url: docs/operate/runbook.md#surestatestatenearlimit
  - interval: 1m
    input_series:
      - {series: 'surestate_state_bytes{instance="s1"}', values: '70+0x30'}
      - {series: 'surestate_state_limit_bytes{instance="s1"}', values: '100+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateStateNearLimit
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_snapshot_timestamp_seconds{instance="s1"}', values: '-30000+0x30'}
      - {series: 'surestate_revision{instance="s1"}', values: '9000+0x30'}
      - {series: 'surestate_snapshot_revision{instance="s1"}', values: '10+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateSnapshotStale
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1}
            exp_annotations:
              summary: Server s1 writes no snapshots
              runbook_url: docs/operate/runbook.md#surestatesnapshotstale
  - interval: 1m
    input_series:
      - {series: 'surestate_snapshot_timestamp_seconds{instance="s1"}', values: '-30000+0x30'}
      - {series: 'surestate_revision{instance="s1"}', values: '10+0x30'}
      - {series: 'surestate_snapshot_revision{instance="s1"}', values: '10+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateSnapshotStale
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_backup_timestamp_seconds{instance="s1"}', values: '-9000+0x30'}
      - {series: 'surestate_backup_interval_seconds{instance="s1"}', values: '3600+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateBackupStale
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Scheduled backups are not being written
              runbook_url: docs/operate/runbook.md#surestatebackupstale
  - interval: 1m
    input_series:
      - {series: 'surestate_backup_timestamp_seconds{instance="s1"}', values: '0+0x30'}
      - {series: 'surestate_backup_interval_seconds{instance="s1"}', values: '3600+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateBackupStale
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_tls_certificate_expiry_timestamp_seconds{instance="s1"}', values: '2000000+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1}
            exp_annotations:
              summary: The certificate of s1 expires within 30 days
              runbook_url: docs/operate/runbook.md#surestatecertificateexpiring
  - interval: 1m
    input_series:
      - {series: 'surestate_tls_certificate_expiry_timestamp_seconds{instance="s1"}', values: '3000000+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateCertificateExpiring
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_tls_ca_expiry_timestamp_seconds{instance="s1"}', values: '7000000+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateAuthorityExpiring
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1}
            exp_annotations:
              summary: An authority that s1 trusts expires within 90 days
              runbook_url: docs/operate/runbook.md#surestateauthorityexpiring
  - interval: 1m
    input_series:
      - {series: 'surestate_tls_ca_expiry_timestamp_seconds{instance="s1"}', values: '8000000+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateAuthorityExpiring
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_credential_expiry_timestamp_seconds{instance="s1",kind="token",name="prometheus"}', values: '2000000+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateCredentialExpiring
        exp_alerts:
          - exp_labels: {severity: warning, kind: token, name: prometheus}
            exp_annotations:
              summary: The token credential of prometheus expires within 30 days
              runbook_url: docs/operate/runbook.md#surestatecredentialexpiring
  - interval: 1m
    input_series:
      - {series: 'surestate_credential_expiry_timestamp_seconds{instance="s1",kind="login",name="l1"}', values: '2000000+0x30'}
      - {series: 'surestate_credential_expiry_timestamp_seconds{instance="s2",kind="login",name="l1"}', values: '3000000+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateCredentialExpiring
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_collateral_expiry_timestamp_seconds{instance="s1",kind="attestation",name="tdx"}', values: '1000000+0x30'}
      - {series: 'surestate_collateral_expiry_timestamp_seconds{instance="s1",kind="evidence",name="n1"}', values: '2000000+0x30'}
      - {series: 'surestate_collateral_expiry_timestamp_seconds{instance="s2",kind="evidence",name="n1"}', values: '2000000+0x30'}
      - {series: 'surestate_collateral_expiry_timestamp_seconds{instance="s2",kind="evidence",name="n2"}', values: '1000000+0x30'}
      - {series: 'surestate_login_tls_reload_failed{instance="s1",name="l1"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateCredentialExpiring
        exp_alerts: []
      - eval_time: 25m
        alertname: SurestateCollateralExpiring
        exp_alerts:
          - exp_labels: {severity: warning, kind: attestation, name: tdx}
            exp_annotations:
              summary: The attestation collateral of tdx expires within 14 days
              runbook_url: docs/operate/runbook.md#surestatecollateralexpiring
          - exp_labels: {severity: warning, kind: evidence, name: n2}
            exp_annotations:
              summary: The evidence collateral of n2 expires within 14 days
              runbook_url: docs/operate/runbook.md#surestatecollateralexpiring
      - eval_time: 25m
        alertname: SurestateCertificateUnusable
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1, name: l1}
            exp_annotations:
              summary: The new certificate files of l1 are unusable
              runbook_url: docs/operate/runbook.md#surestatecertificateunusable
  - interval: 1m
    input_series:
      - {series: 'surestate_tls_reload_failed{instance="s1"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateCertificateUnusable
        exp_alerts:
          - exp_labels: {severity: warning, instance: s1}
            exp_annotations:
              summary: The new certificate files of s1 are unusable
              runbook_url: docs/operate/runbook.md#surestatecertificateunusable
  - interval: 1m
    input_series:
      - {series: 'surestate_tls_reload_failed{instance="s1"}', values: '0+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateCertificateUnusable
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_insecure{instance="s1"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateInsecure
        exp_alerts:
          - exp_labels: {severity: critical, instance: s1}
            exp_annotations:
              summary: Server s1 is open to the network without authentication
              runbook_url: docs/operate/runbook.md#surestateinsecure
  - interval: 1m
    input_series:
      - {series: 'surestate_insecure{instance="s1"}', values: '0+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateInsecure
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a1"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a1",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a2"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a2",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a3"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a3",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=8",name="r8",node="b1"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="b1",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=8",name="r8",node="b2"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="b2",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_job{instance="s1",name="r7",tenant="t",job_name="train"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_job{instance="s1",name="r7",tenant="t",job_name="eval"}', values: '_x23 1+0x7'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateDomainLost
        exp_alerts:
          - exp_labels: {severity: critical, domain: nvlink=7, name: r7}
            exp_annotations:
              summary: Domain r7 has lost 3 nodes
              description: "Jobs that they held: t/eval t/train"
              runbook_url: docs/operate/runbook.md#surestatedomainlost
          - exp_labels: {severity: critical, domain: nvlink=8, name: r8}
            exp_annotations:
              summary: Domain r8 has lost 2 nodes
              description: "Jobs that they held: none known"
              runbook_url: docs/operate/runbook.md#surestatedomainlost
  - interval: 1m
    input_series:
      - {series: 'surestate_node_state{instance="s1",node="n1",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a1"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a1",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a2"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a2",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a3"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a3",state="lost"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateNodeLost
        exp_alerts:
          - exp_labels: {severity: warning, node: n1}
            exp_annotations:
              summary: Node n1 is lost
              runbook_url: docs/operate/runbook.md#surestatenodelost
  - interval: 1m
    input_series:
      - {series: 'surestate_node_state{instance="s1",node="n1",state="fenced"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateNodeLost
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_node_state{instance="s1",node="n1",state="unhealthy"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateNodeUnhealthy
        exp_alerts:
          - exp_labels: {severity: warning, node: n1}
            exp_annotations:
              summary: Node n1 stays unhealthy
              runbook_url: docs/operate/runbook.md#surestatenodeunhealthy
  - interval: 1m
    input_series:
      - {series: 'surestate_node_state{instance="s1",node="n1",state="cordoned"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateNodeUnhealthy
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_nodes{instance="s1",state="ready"}', values: '80+0x30'}
      - {series: 'surestate_cluster_nodes{instance="s1",state="cordoned"}', values: '20+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateManyNodesUnavailable
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: More than a tenth of the nodes take no tasks
              runbook_url: docs/operate/runbook.md#surestatemanynodesunavailable
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_nodes{instance="s1",state="ready"}', values: '80+0x30'}
      - {series: 'surestate_cluster_nodes{instance="s1",state="planned"}', values: '20+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateManyNodesUnavailable
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a1"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a1",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a2"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a2",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a3"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a3",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_nodes{instance="s1",state="ready"}', values: '6+0x30'}
      - {series: 'surestate_cluster_nodes{instance="s1",state="lost"}', values: '3+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateManyNodesUnavailable
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a1"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a1",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a2"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a2",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=7",name="r7",node="a3"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="a3",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=8",name="r8",node="b1"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="b1",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_domain_lost_node{instance="s1",domain="nvlink=8",name="r8",node="b2"}', values: '1+0x30'}
      - {series: 'surestate_node_state{instance="s1",node="b2",state="lost"}', values: '1+0x30'}
      - {series: 'surestate_cluster_nodes{instance="s1",state="ready"}', values: '4+0x30'}
      - {series: 'surestate_cluster_nodes{instance="s1",state="lost"}', values: '5+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateManyNodesUnavailable
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: More than a tenth of the nodes take no tasks
              runbook_url: docs/operate/runbook.md#surestatemanynodesunavailable
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_maintenance_batches{instance="s1",maintenance="driver",phase="failed"}', values: '0+0x9 1+0x20'}
      - {series: 'surestate_cluster_maintenance_batches{instance="s1",maintenance="driver",phase="repairing"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 5m
        alertname: SurestateMaintenanceFailed
        exp_alerts: []
      - eval_time: 15m
        alertname: SurestateMaintenanceFailed
        exp_alerts:
          - exp_labels: {severity: warning, maintenance: driver}
            exp_annotations:
              summary: Maintenance driver has stopped
              runbook_url: docs/operate/runbook.md#surestatemaintenancefailed
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_node_conditions{instance="s1",condition="disk"}', values: '2+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateNodeConditions
        exp_alerts:
          - exp_labels: {severity: warning, condition: disk}
            exp_annotations:
              summary: Nodes have the condition disk
              runbook_url: docs/operate/runbook.md#surestatenodeconditions
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_node_conditions{instance="s1",condition="disk"}', values: '2+0x5 stale'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateNodeConditions
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_devices{instance="s1",model="H100",state="quarantined"}', values: '1+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateDevicesQuarantined
        exp_alerts:
          - exp_labels: {severity: warning, model: H100}
            exp_annotations:
              summary: Devices of the model H100 are quarantined
              runbook_url: docs/operate/runbook.md#surestatedevicesquarantined
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_devices{instance="s1",model="H100",state="quarantined"}', values: '0+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateDevicesQuarantined
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_job_stalled{instance="s1",tenant="t",job_name="train",rank="3",node="n2"}', values: '1+0x14 stale'}
    alert_rule_test:
      - eval_time: 2m
        alertname: SurestateJobStalled
        exp_alerts:
          - exp_labels: {severity: warning, tenant: t, job_name: train, rank: '3', node: n2}
            exp_annotations:
              summary: Job t/train has stalled; rank 3 on node n2 is suspect
              runbook_url: docs/operate/runbook.md#surestatejobstalled
      - eval_time: 25m
        alertname: SurestateJobStalled
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_tenant_oldest_wait_seconds{instance="s1",tenant="t"}', values: '200000+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateJobWaitsLong
        exp_alerts:
          - exp_labels: {severity: warning, tenant: t}
            exp_annotations:
              summary: A job of tenant t was submitted more than two days ago and waits
              runbook_url: docs/operate/runbook.md#surestatejobwaitslong
  - interval: 1m
    input_series:
      - {series: 'surestate_cluster_tenant_oldest_wait_seconds{instance="s1",tenant="t"}', values: '100000+0x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: SurestateJobWaitsLong
        exp_alerts: []
