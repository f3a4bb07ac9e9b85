{# Takes the place of a materialization for a model of the joint role. It changes nothing. #}
{% macro weir_collect(kind) %}
  {% set existing = adapter.kind_of(this) %}
  {% set exists = existing is not none %}
  {% set obstacle = none %}
  {% if kind == 'table' %}
    {% set obstacle = 'it must be a stream, a view or a materialized view' %}
  {% elif exists and existing != kind %}
    {% set obstacle = 'it is a ' ~ existing ~ ', and the model is a ' ~ kind %}
  {% elif pre_hooks or post_hooks or config.get('sql_header') %}
    {% set obstacle = 'it has hooks or an sql_header' %}
  {% elif kind == 'stream' %}
    {% set plan = adapter.plan_stream(this, sql, config, exists) %}
  {% elif kind == 'view' %}
    {% set plan = adapter.plan_view(this, sql, exists) %}
  {% else %}
    {% set plan = adapter.plan_materialized_view(this, sql, config, exists, should_full_refresh()) %}
  {% endif %}
  {% if obstacle or plan.obstacle %}
    {% do exceptions.raise_compiler_error(
      this ~ ' cannot be proposed: ' ~ (obstacle or plan.obstacle) ~ '.') %}
  {% endif %}
  {% set action = 'SKIPPED' %}
  {% if kind == 'view' or weir_may_change(plan) %}
    {% set action = adapter.collect(this, model.unique_id, plan, config.get('grants')) %}
  {% endif %}
  {% do store_raw_result('main', action, action, -1) %}
  {{ return({'relations': []}) }}
{% endmacro %}


{# The hook on-run-end of a project with a joint_role. #}
{% macro weir_propose() %}
  {% if execute and results is defined %}
    {% set report = adapter.propose(graph.nodes, results) %}
    {% if report %}
      {% do log(report, info=true) %}
    {% endif %}
  {% endif %}
  {{ return('') }}
{% endmacro %}
