# Scrapes a Surestate cluster; see docs/operate/monitoring.md. Replace the host names, and put ca.pem and
# surestate.token beside this file: ssctl token create prometheus --role metrics --ttl 365d
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: surestate
    scheme: https
    tls_config: {ca_file: ca.pem}
    authorization: {type: Bearer, credentials_file: surestate.token}
    static_configs: &servers
      - targets: ["server-1:7302", "server-2:7302", "server-3:7302"]

  # Only the leader has these, so all servers are scraped.
  - job_name: surestate-nodes
    metrics_path: /metrics/nodes
    scheme: https
    tls_config: {ca_file: ca.pem}
    authorization: {type: Bearer, credentials_file: surestate.token}
    static_configs: *servers

  # Needs "metrics: 0.0.0.0:7303" in each agent's configuration. Every server lists the same agents.
  - job_name: surestate-agents
    http_sd_configs:
      - url: https://server-1:7302/metrics/agents
        tls_config: {ca_file: ca.pem}
        authorization: {type: Bearer, credentials_file: surestate.token}
      - url: https://server-2:7302/metrics/agents
        tls_config: {ca_file: ca.pem}
        authorization: {type: Bearer, credentials_file: surestate.token}
    relabel_configs:
      - {source_labels: [__address__], regex: '(.*):\d+', target_label: __address__, replacement: '$1:7303'}
