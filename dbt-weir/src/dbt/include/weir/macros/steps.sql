{# The steps that the materializations share. #}

{% macro weir_begin() %}
  {% do run_hooks(pre_hooks, inside_transaction=false) %}
  {% do adapter.begin_transaction() %}
  {% do run_hooks(pre_hooks, inside_transaction=true) %}
{% endmacro %}


{% macro weir_finish(wait=true) %}
  {% do adapter.begin_transaction() %}
  {% do run_hooks(post_hooks, inside_transaction=true) %}
  {% do adapter.commit() %}
  {% if wait %}
    {% do weir_await_views() %}
  {% endif %}
  {% do run_hooks(post_hooks, inside_transaction=false) %}
{% endmacro %}


{% macro weir_run_header() %}
  {% if config.get('sql_header') %}
    {% do run_query(config.get('sql_header')) %}
  {% endif %}
{% endmacro %}


{% macro weir_await_views() %}
  {% for warning in adapter.await_views(this) %}
    {% do exceptions.warn(warning) %}
  {% endfor %}
{% endmacro %}


{% macro weir_require_full_refresh(obstacle) %}
  {% if obstacle and not should_full_refresh() %}
    {% set dependents = adapter.materialized_dependents(this) %}
    {% do exceptions.raise_compiler_error(
      this ~ ' cannot be replaced live: ' ~ obstacle ~ '. Run with --full-refresh to drop it'
      ~ (', together with ' ~ dependents | join(', ') ~ ',' if dependents else '')
      ~ ' and create it again.') %}
  {% endif %}
{% endmacro %}


{# Reports whether the model's relation has this kind, and materialized views depend on it. #}
{% macro weir_changes_in_place(kind) %}
  {% if load_cached_relation(this) is none or not adapter.materialized_dependents(this) %}
    {{ return(false) }}
  {% endif %}
  {% set existing = adapter.kind_of(this) %}
  {% if existing != kind %}
    {% do weir_require_full_refresh('it is a ' ~ existing ~ ', and the model is a ' ~ kind) %}
  {% endif %}
  {{ return(existing == kind) }}
{% endmacro %}


{#
  Drops the relation that has the model's name, in the model's transaction. A table that becomes
  a stream would lose its rows, so that needs --full-refresh as well.
#}
{% macro weir_drop_existing(kind) %}
  {% set existing = adapter.kind_of(this) %}
  {% if existing %}
    {% if existing != kind and (kind == 'stream' or adapter.materialized_dependents(this)) %}
      {% do weir_require_full_refresh('it is a ' ~ existing ~ ', and the model is a ' ~ kind) %}
    {% endif %}
    {% do adapter.drop_relation(this.incorporate(type=existing | replace('stream', 'table'))) %}
  {% endif %}
{% endmacro %}


{# Applies on_configuration_change to any change of an existing stream or materialized view. #}
{% macro weir_may_change(plan) %}
  {% set policy = config.get('on_configuration_change') %}
  {% if plan.action in ('CREATE', 'UNCHANGED') or should_full_refresh() or policy == 'apply' %}
    {{ return(true) }}
  {% endif %}
  {% set message = 'Configuration changes were identified and `on_configuration_change` was set to `'
    ~ policy ~ '` for `' ~ this.render() ~ '`' %}
  {% if policy == 'fail' %}
    {% do exceptions.raise_fail_fast_error(message) %}
  {% endif %}
  {% do exceptions.warn(message) %}
  {{ return(false) }}
{% endmacro %}


{# Grants belong to the same transaction, so that no reader loses access in between. #}
{% macro weir_apply(relation, plan, enabled=true) %}
  {% if enabled and plan.statements %}
    {% do log('Applying ' ~ plan.action ~ ' to: ' ~ relation) %}
    {% call statement('main') %}{{ plan.sql }}{% endcall %}
    {% set rows = load_result('main').response.rows_affected %}
    {% do store_raw_result('main', plan.action, plan.action, rows) %}
  {% else %}
    {% set action = plan.action if enabled else 'SKIPPED' %}
    {% do store_raw_result('main', action, action, -1) %}
  {% endif %}
  {% do apply_grants(relation, config.get('grants'), should_revoke=plan.action != 'CREATE') %}
{% endmacro %}


{% macro weir_apply_or_recreate(relation, plan) %}
  {% do weir_require_full_refresh(plan.obstacle) %}
  {% if plan.obstacle %}
    {# The query can read the old relation, so that is dropped last. #}
    {% set intermediate = make_intermediate_relation(relation) %}
    {% call statement('main') %}
      {{ create_table_as(false, intermediate, sql) if relation.is_table
         else create_view_as(intermediate, sql) }}
    {% endcall %}
    {% do adapter.drop_relation(relation) %}
    {% do adapter.rename_relation(intermediate, relation) %}
    {% do create_indexes(relation) if relation.is_table %}
    {% do apply_grants(relation, config.get('grants'), should_revoke=false) %}
  {% else %}
    {% do weir_apply(relation, plan) %}
  {% endif %}
  {% do persist_docs(relation, model) %}
  {% do weir_finish() %}
{% endmacro %}
