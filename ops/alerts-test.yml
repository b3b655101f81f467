# `promtool test rules ops/alerts-test.yml` lets each alert fire once. test/ops.test.ts tries the rules that count members.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="balsa"}', values: "0x1560" }
      - { series: 'balsa_is_leader{node="1"}', values: "0x1560" }
      - { series: 'balsa_up{node="1"}', values: "1x1560" }
      - { series: 'balsa_ready{node="1"}', values: "1x1560" }
      - { series: 'balsa_up{node="2"}', values: "1x1560" }
      - { series: 'balsa_ready{node="2"}', values: "1x1560" }
      - { series: 'balsa_up{node="3"}', values: "0x1560" }
      - { series: 'balsa_ready{node="3"}', values: "0x1560" }
      - { series: 'balsa_problem{node="1",problem="NO_LEADER"}', values: "1x1560" }
      - { series: 'balsa_elections_won_total{node="1"}', values: "0+1x1560" }
      - { series: 'balsa_peer_lag_entries{peer="2"}', values: "501x1560" }
      - { series: 'balsa_boots{node="2"}', values: "0+1x1560" }
      - { series: 'balsa_flash_erases_total{node="1"}', values: "0+5x1560" }
      - { series: 'balsa_datagrams_dropped_total{node="1"}', values: "0+61x1560" }
    promql_expr_test:
      - expr: count(count by (alertname) (ALERTS{alertstate="firing"}))
        eval_time: 26h
        exp_samples: [{ labels: "{}", value: 10 }]
  - interval: 1m
    input_series:
      - { series: 'up{job="balsa"}', values: "1x1560" }
      - { series: 'balsa_is_leader{node="1"}', values: "1x1560" }
      - { series: 'balsa_is_leader{node="2"}', values: "0x1560" }
      - { series: 'balsa_up{node="1"}', values: "1x1560" }
      - { series: 'balsa_ready{node="1"}', values: "1x1560" }
      - { series: 'balsa_up{node="2"}', values: "1x1560" }
      - { series: 'balsa_ready{node="2"}', values: "1x1560" }
      - { series: 'balsa_up{node="3"}', values: "1x1560" }
      - { series: 'balsa_ready{node="3"}', values: "1x1560" }
      - { series: 'balsa_elections_won_total{node="1"}', values: "1x1560" }
      - { series: 'balsa_peer_lag_entries{peer="2"}', values: "3x1560" }
      - { series: 'balsa_boots{node="2"}', values: "4x1560" }
      - { series: 'balsa_flash_erases_total{node="1"}', values: "0+2x1560" }
      - { series: 'balsa_datagrams_dropped_total{node="1"}', values: "0+1x1560" }
    promql_expr_test:
      - expr: ALERTS
        eval_time: 26h
        exp_samples: []
