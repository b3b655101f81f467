# Alert rules for Prometheus. docs/operate.md says what to do about each. alerts-test.yml fires each of them.
groups:
  - name: balsa
    rules:
      - alert: BalsaGatewayDown
        expr: up{job="balsa"} == 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "No metrics: the gateway does not answer. The cluster may be well." }
      - alert: BalsaNoLeader
        expr: (max(balsa_is_leader) or max(balsa_up)) == 0
        for: 10s
        labels: { severity: critical }
        annotations: { summary: "No member leads, so nobody can read or write." }
      - alert: BalsaNodeDown
        expr: balsa_up == 0
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "Member {{ $labels.node }} does not answer." }
      - alert: BalsaNoReserve
        # Each gateway reports every member, and only voters count.
        expr: |
          sum(max by (node) (balsa_ready) unless on (node) balsa_is_learner == 1)
            <= floor(count(max by (node) (balsa_ready) unless on (node) balsa_is_learner == 1) / 2) + 1
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "If one more member fails, nobody can read or write." }
      - alert: BalsaProblem
        expr: balsa_problem > 0
        for: 1m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.problem }} at member {{ $labels.node }}: `balsa status` says what to do." }
      - alert: BalsaLeaderMovesOften
        expr: sum(max by (node) (increase(balsa_elections_won_total[1h]))) > 3
        labels: { severity: warning }
        annotations: { summary: "The leader changed {{ $value | humanize }} times in an hour." }
      - alert: BalsaMemberBehind
        expr: balsa_peer_lag_entries > 500
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "Member {{ $labels.peer }} lacks {{ $value }} entries of the log." }
      - alert: BalsaNodeRestartsOften
        expr: changes(balsa_boots[1h]) > 3
        labels: { severity: warning }
        annotations: { summary: "Member {{ $labels.node }} restarted {{ $value }} times in an hour." }
      - alert: BalsaFlashWear
        # A board has 256 sectors of flash, and each bears 100,000 erases: 7,000 a day for ten years.
        expr: sum without (region) (rate(balsa_flash_erases_total[1d])) * 86400 > 7000
        for: 1h
        labels: { severity: warning }
        annotations: { summary: "The flash of member {{ $labels.node }} lasts less than ten years at this rate." }
      - alert: BalsaForeignDatagrams
        expr: rate(balsa_datagrams_dropped_total[5m]) > 1
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "Member {{ $labels.node }} gets datagrams that are damaged, or not of this cluster." }
