# Prometheus for a gateway on the same machine: `balsa gateway`.
global:
  # By default Prometheus looks at its rules only once a minute.
  evaluation_interval: 15s
scrape_configs:
  - job_name: balsa
    scrape_interval: 15s
    static_configs: [{ targets: ["127.0.0.1:2381"] }]
rule_files: [alerts.yml]
