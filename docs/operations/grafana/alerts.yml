# Prometheus alerting rules. List this file under rule_files in prometheus.yml. The Grafana dashboard
# weir.json displays the alerts.
groups:
  - name: weir
    rules:
      - alert: WeirStands
        expr: time() - max(weir_block_time_seconds) > 30
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The network has stopped committing blocks.
          description: No writes are possible. Run weir status to see which validators are silent.
      - alert: WeirNodeDown
        expr: up{job="weir"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The node at {{ $labels.instance }} is not responding.
          description: Check its log and restart it.
      - alert: WeirNodeBehind
        expr: scalar(max(weir_height)) - weir_height > 100
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node at {{ $labels.instance }} is {{ $value }} blocks behind.
          description: Its clients read stale data. Its /readyz endpoint reports the cause.
      - alert: WeirValidatorSilent
        expr: max(cometbft_consensus_missing_validators) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} validators are not signing."
          description: Blocks are still being committed. Run weir status to see which validators are silent.
      - alert: WeirQuorumAtRisk
        expr: max(cometbft_consensus_missing_validators_power / cometbft_consensus_validators_power) >= 0.25
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the voting power is not signing."
          description: The network halts at one third. Run weir status to see which validators are silent.
      - alert: WeirMisbehaviour
        expr: max(cometbft_consensus_byzantine_validators) > 0
        labels: {severity: critical}
        annotations:
          summary: A validator has signed two blocks at the same height.
          description: Its key may have been stolen, or be in use on two nodes.
      - alert: WeirViewSuspended
        expr: max by (view) (weir_view_state{state="suspended"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The view {{ $labels.view }} is suspended.
          description: Query weir_views for the reason.
      - alert: WeirInternalError
        expr: sum by (instance) (increase(weir_contained_panics_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: An internal error has failed a transaction or a view on {{ $labels.instance }}.
          description: Search the log for "contained an internal error", and please report the bug.
      - alert: WeirViewLags
        expr: max by (view) (weir_view_lag_seconds) > 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The view {{ $labels.view }} is complete only up to {{ $value | humanizeDuration }} ago.
          description: A producer of its streams has stopped or is sending old rows.
      - alert: WeirRowsRejected
        expr: max by (relation) (rate(weir_rows_total{fate="rejected"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The stream {{ $labels.relation }} is rejecting rows.
          description: The relation with the suffix _rejected lists the rows and the reasons.
      - alert: WeirStatementsFail
        expr: sum by (instance) (rate(weir_queries_total{outcome="failed"}[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Statements are failing on {{ $labels.instance }} because of server-side errors.
          description: Check its log. It may be out of memory or disk space.
