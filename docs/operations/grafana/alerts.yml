# Prometheus alerting rules. List this file under rule_files in prometheus.yml. The Grafana dashboard
# weir.json displays the alerts. To watch several networks, give their targets the label "network".
groups:
  - name: weir
    rules:
      # The lag is measured at the time of the scrape. time() would add up to one scrape interval.
      - alert: WeirStands
        expr: |
          min by (network) (
            timestamp(weir_block_time_seconds) - weir_block_time_seconds or timestamp(weir_height == 0)
          ) > 30
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The network has stopped committing blocks.
          description: No writes are possible. Run weir status to see which validators are silent.
          runbook_url: docs/operations/runbooks.md#weirstands
      - alert: WeirNodeDown
        expr: up{job="weir"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The node at {{ $labels.instance }} is not responding.
          description: Check its log and restart it.
          runbook_url: docs/operations/runbooks.md#weirnodedown
      - alert: WeirNodeBehind
        expr: max by (network) (weir_height) - on (network) group_right weir_height > 100
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node at {{ $labels.instance }} is {{ $value }} blocks behind.
          description: Its clients read stale data. Its /readyz endpoint reports the cause.
          runbook_url: docs/operations/runbooks.md#weirnodebehind
      - alert: WeirValidatorSilent
        expr: max by (network) (cometbft_consensus_missing_validators) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} validators are not signing."
          description: Blocks are still being committed. Run weir status to see which validators are silent.
          runbook_url: docs/operations/runbooks.md#weirvalidatorsilent
      - alert: WeirQuorumAtRisk
        expr: max by (network) (cometbft_consensus_missing_validators_power / cometbft_consensus_validators_power) >= 0.25
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the voting power is not signing."
          description: The network halts at one third. Run weir status to see which validators are silent.
          runbook_url: docs/operations/runbooks.md#weirquorumatrisk
      - alert: WeirMisbehaviour
        expr: time() - max by (network, validator, kind) (max_over_time(weir_misbehaviour_timestamp_seconds[1d])) < 86400
        labels: {severity: critical}
        annotations:
          summary: The validator {{ $labels.validator }} has signed conflicting blocks.
          description: Its key may have been stolen, or be in use on two nodes.
          runbook_url: docs/operations/runbooks.md#weirmisbehaviour
      - alert: WeirViewSuspended
        expr: max by (network, view) (weir_view_state{state="suspended"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The view {{ $labels.view }} is suspended.
          description: Query weir_views for the reason.
          runbook_url: docs/operations/runbooks.md#weirviewsuspended
      - alert: WeirViewBacklog
        expr: max by (network, view) (weir_view_backlog_ratio) >= 0.8
        labels: {severity: critical}
        annotations:
          summary: The view {{ $labels.view }} will soon be unable to catch up.
          description: It would lose what it has computed from expired rows. Tell its owner.
          runbook_url: docs/operations/runbooks.md#weirviewbacklog
      - alert: WeirProposalAwaitsVote
        expr: max by (network, instance) (weir_proposals_awaiting) > 0
        labels: {severity: warning}
        annotations:
          summary: A proposal waits for the vote of your organisation.
          description: The others may decide it without you. Read it with weir vote list.
          runbook_url: docs/operations/runbooks.md#weirproposalawaitsvote
      - alert: WeirScriptOverdue
        expr: max by (network, instance) (weir_scripts_overdue) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A scheduled script, such as a month end, cannot complete.
          description: It is tried again. Run weir vote list for the error.
          runbook_url: docs/operations/runbooks.md#weirscriptoverdue
      - alert: WeirDatabaseStopped
        expr: weir_database_up == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: A private database has stopped on this node.
          description: The node's log names the cause. The other members go on, but get no proofs.
          runbook_url: docs/operations/runbooks.md#weirdatabasestopped
      - alert: WeirDatabaseUnsigned
        expr: weir_database_signed_header < ignoring (member) group_left weir_database_header offset 2m
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A member of a private database has not signed its headers.
          description: Writes and queries go on. Proofs may have to wait for that member.
          runbook_url: docs/operations/runbooks.md#weirdatabaseunsigned
      - alert: WeirInternalError
        expr: sum by (network, instance) (increase(weir_contained_panics_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: An internal error has failed a transaction or a view on {{ $labels.instance }}.
          description: Search the log for "contained an internal error", and please report the bug.
          runbook_url: docs/operations/runbooks.md#weirinternalerror
      - alert: WeirViewLags
        expr: max by (network, view) (weir_view_lag_seconds) > 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The view {{ $labels.view }} is complete only up to {{ $value | humanizeDuration }} ago.
          description: A producer of its streams has stopped or is sending old rows.
          runbook_url: docs/operations/runbooks.md#weirviewlags
      - alert: WeirRowsRejected
        expr: max by (network, relation) (rate(weir_rows_total{fate="rejected"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The stream {{ $labels.relation }} is rejecting rows.
          description: The relation with the suffix _rejected lists the rows and the reasons.
          runbook_url: docs/operations/runbooks.md#weirrowsrejected
      - alert: WeirStatementsFail
        expr: sum by (network, instance) (rate(weir_queries_total{outcome="failed"}[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Statements are failing on {{ $labels.instance }} because of server-side errors.
          description: Check its log. It may be out of memory or disk space.
          runbook_url: docs/operations/runbooks.md#weirstatementsfail
      - alert: WeirLinkStopped
        expr: max by (network, relation, server, state) (weir_link_state{state=~"waiting|paused|frozen"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The link from {{ $labels.server }} into {{ $labels.relation }} is {{ $labels.state }}.
          description: It imports no rows. Run weir link status for the reason.
          runbook_url: docs/operations/runbooks.md#weirlinkstopped
      # Only a node that relays a link can tell that its source is quiet. The others see a header an hour.
      - alert: WeirLinkStalled
        expr: |
          time() - max by (network, relation, server) (weir_link_source_timestamp_seconds)
            > 300 + 3600 * (1 - max by (network, relation, server) (weir_link_relayed))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The link from {{ $labels.server }} into {{ $labels.relation }} is {{ $value | humanizeDuration }} behind.
          description: Its source is halted or unreachable, and queries do not warn of that.
          runbook_url: docs/operations/runbooks.md#weirlinkstalled
      - alert: WeirGatewayBlocked
        expr: weir_edge_blocked > 0 or min_over_time(weir_edge_backlog_records[5m]) > 0 and rate(weir_edge_rows_total[5m]) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The gateway at {{ $labels.instance }} is not delivering.
          description: Its spool is filling up. Run weir edge status for the reason.
          runbook_url: docs/operations/runbooks.md#weirgatewayblocked
      - alert: WeirGatewayDeadLetters
        expr: weir_edge_dead_letter_bytes > 0
        labels: {severity: warning}
        annotations:
          summary: The source {{ $labels.source }} at {{ $labels.instance }} has set records aside.
          description: Its relation lacks them. Run weir edge status for their file.
          runbook_url: docs/operations/runbooks.md#weirgatewaydeadletters
      - alert: WeirLightNodeStale
        expr: weir_light_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The light node at {{ $labels.instance }} has no recent header.
          description: It refuses queries. Check the nodes that it follows.
          runbook_url: docs/operations/runbooks.md#weirlightnodestale
      - alert: WeirSignerDown
        expr: weir_signer_up{standby!="true"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The remote signer of {{ $labels.instance }} is not signing.
          description: The validator does not vote. Run weir status for the cause.
          runbook_url: docs/operations/runbooks.md#weirsignerdown
      - alert: WeirCertificateExpires
        expr: weir_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ $labels.instance }} expires within 14 days, or has expired.
          description: Clients and other members will refuse to connect.
          runbook_url: docs/operations/runbooks.md#weircertificateexpires
      - alert: WeirLoginsFail
        expr: rate(weir_login_failures_total[5m]) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Logins keep failing on {{ $labels.instance }}.
          description: The audit log names the clients and roles.
          runbook_url: docs/operations/runbooks.md#weirloginsfail
      - alert: WeirBackupOverdue
        expr: time() - weir_backup_last_success_timestamp_seconds > 2 * weir_backup_interval_seconds
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The node at {{ $labels.instance }} has no backup from the last two intervals.
          description: Its log has the cause.
          runbook_url: docs/operations/runbooks.md#weirbackupoverdue
      - alert: WeirWitnessSilent
        expr: time() - max by (network, witness) (weir_witness_last_cosigned_timestamp_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The witness {{ $labels.witness }} is not cosigning.
          description: Verifiers that require it refuse new answers.
          runbook_url: docs/operations/runbooks.md#weirwitnesssilent
