# Alerts for Prometheus: name this file under rule_files in prometheus.yml. Grafana shows them in the
# dashboard beside it, weir.json.
groups:
  - name: weir
    rules:
      - alert: WeirStands
        expr: time() - max(weir_block_time_seconds) > 30
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The network makes no blocks.
          description: Nobody can write. weir status says which validators are silent.
      - alert: WeirNodeDown
        expr: up{job="weir"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The node at {{ $labels.instance }} does not answer.
          description: Read its log, and start it again.
      - alert: WeirNodeBehind
        expr: scalar(max(weir_height)) - weir_height > 100
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node at {{ $labels.instance }} is {{ $value }} blocks behind.
          description: Clients get old answers from it. Its /readyz says why.
      - alert: WeirValidatorSilent
        expr: max(cometbft_consensus_missing_validators) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} validators do not sign."
          description: Blocks go on. weir status says which ones are silent.
      - alert: WeirQuorumAtRisk
        expr: max(cometbft_consensus_missing_validators_power / cometbft_consensus_validators_power) >= 0.25
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the power does not sign."
          description: From a third on, no block comes. weir status says which validators are silent.
      - alert: WeirMisbehaviour
        expr: max(cometbft_consensus_byzantine_validators) > 0
        labels: {severity: critical}
        annotations:
          summary: A validator has signed two blocks of one height.
          description: Its key may be stolen, or used by two nodes.
      - alert: WeirViewSuspended
        expr: max by (view) (weir_view_state{state="suspended"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The view {{ $labels.view }} is suspended.
          description: weir_views has the reason.
      - alert: WeirInternalError
        expr: sum by (instance) (increase(weir_contained_panics_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: A bug has failed a transaction or a view at {{ $labels.instance }}.
          description: The log has it as "contained an internal error". Please report it.
      - alert: WeirViewLags
        expr: max by (view) (weir_view_lag_seconds) > 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The view {{ $labels.view }} is complete only up to {{ $value | humanizeDuration }} ago.
          description: A producer of its streams has stopped, or sends old rows.
      - alert: WeirRowsRejected
        expr: max by (relation) (rate(weir_rows_total{fate="rejected"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The stream {{ $labels.relation }} rejects rows.
          description: The relation with the suffix _rejected has them, with the reason.
      - alert: WeirStatementsFail
        expr: sum by (instance) (rate(weir_queries_total{outcome="failed"}[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Statements fail at {{ $labels.instance }} for reasons of its own.
          description: Its log has them. It may lack memory or disk.
