# The cases of tests.yaml that last for days. Their rules are evaluated less often, to keep the run short.
rule_files: [rules.yaml]
evaluation_interval: 15m

tests:
  - name: no backup for three days, and the last one did not restore
    interval: 5m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x920' }
      - { series: 'holdfast_backup_timestamp_seconds{job="holdfast", instance="a"}', values: '3600x920' }
      - { series: 'holdfast_backup_drill_holds{job="holdfast", instance="a"}', values: '1x600 0x320' }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 75h
        exp_samples:
          - { labels: '{alertname="HoldfastBackupOld"}', value: 1 }
          - { labels: '{alertname="HoldfastBackupDoesNotRestore"}', value: 1 }

  - name: another node has led for three days, and makes the backups
    interval: 5m
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: '1x920' }
      - { series: 'holdfast_backup_timestamp_seconds{job="holdfast", instance="a"}', values: '3600x920' }
      - { series: 'holdfast_backup_timestamp_seconds{job="holdfast", instance="b"}', values: '1+300x920' }
      - { series: 'holdfast_backup_drill_holds{job="holdfast", instance="a"}', values: '1x920' }
      - { series: 'holdfast_backup_drill_holds{job="holdfast", instance="b"}', values: '1x920' }
    promql_expr_test:
      - { expr: 'count(ALERTS)', eval_time: 75h, exp_samples: [] }
