{% materialization stream, adapter='weir' %}
  {% if adapter.is_joint(this) %}
    {{ return(weir_collect('stream')) }}
  {% endif %}
  {% set relation = this.incorporate(type='table') %}
  {% do weir_begin() %}
  {% set exists = adapter.kind_of(this) == 'stream' %}
  {% set plan = adapter.plan_stream(this, sql, config, exists) %}
  {% if plan.obstacle and not should_full_refresh() %}
    {% do exceptions.raise_compiler_error(
      'Stream ' ~ this ~ ' cannot be changed in place: ' ~ plan.obstacle ~ '. To drop it with all '
      ~ "its rows, run with --full-refresh --vars '{weir_discard: [" ~ this.name ~ "]}'") %}
  {% elif plan.obstacle or not exists %}
    {% do weir_drop_existing('stream') %}
    {% set plan = adapter.plan_stream(this, sql, config, false) %}
  {% endif %}
  {% do weir_apply(relation, plan, enabled=weir_may_change(plan)) %}
  {% if config.persist_relation_docs() and model.description %}
    {% do log('Weir stores no comment on a stream, only on its columns: ' ~ this, info=true) %}
  {% endif %}
  {% do persist_docs(relation, model, for_relation=false) %}
  {% do weir_finish() %}
  {{ return({'relations': [relation]}) }}
{% endmaterialization %}


{% materialization materialized_view, adapter='weir' %}
  {% if adapter.is_joint(this) %}
    {{ return(weir_collect('materialized_view')) }}
  {% endif %}
  {% set relation = this.incorporate(type='materialized_view') %}
  {% do adapter.await_backfill(this) %}
  {% do weir_begin() %}
  {% set exists = adapter.kind_of(this) == 'materialized_view' %}
  {% do weir_run_header() %}
  {% set plan = adapter.plan_materialized_view(this, sql, config, exists, should_full_refresh()) %}
  {% do weir_require_full_refresh(plan.obstacle) %}
  {% if plan.obstacle or not exists %}
    {% do weir_drop_existing('materialized_view') %}
    {% set plan = adapter.plan_materialized_view(this, sql, config, false) %}
  {% endif %}
  {% do weir_apply(relation, plan, enabled=weir_may_change(plan)) %}
  {# The backfill starts at the commit, and comments and post-hooks need the finished view. #}
  {% do adapter.commit() %}
  {% do weir_await_views() %}
  {% do persist_docs(relation, model) %}
  {% do weir_finish(wait=false) %}
  {{ return({'relations': [relation]}) }}
{% endmaterialization %}


{#
  dbt replaces a view or a table by a new one, and drops the old one with CASCADE. One that
  materialized views read is changed in place instead, so that they keep running.
#}
{% materialization view, adapter='weir' %}
  {% if adapter.is_joint(this) %}
    {{ return(weir_collect('view')) }}
  {% endif %}
  {% if not weir_changes_in_place('view') %}
    {{ return(materialization_view_default()) }}
  {% endif %}
  {% set relation = this.incorporate(type='view') %}
  {% do weir_begin() %}
  {% do weir_run_header() %}
  {% if config.get('contract').enforced %}
    {% do get_assert_columns_equivalent(sql) %}
  {% endif %}
  {% set plan = adapter.plan_view(this, sql) %}
  {% do weir_apply_or_recreate(relation, plan) %}
  {{ return({'relations': [relation]}) }}
{% endmaterialization %}


{% materialization table, adapter='weir' %}
  {% if adapter.is_joint(this) %}
    {{ return(weir_collect('table')) }}
  {% endif %}
  {% if not weir_changes_in_place('table') %}
    {{ return(materialization_table_default()) }}
  {% endif %}
  {% set relation = this.incorporate(type='table') %}
  {% do weir_begin() %}
  {% do weir_run_header() %}
  {% set scratch = make_intermediate_relation(relation, '__dbt_dry_run') %}
  {% set create_scratch = create_table_as(false, scratch, get_empty_subquery_sql(sql)) %}
  {% set query = get_select_subquery(sql) if config.get('contract').enforced else sql %}
  {% set plan = adapter.plan_table(this, query, config, scratch, create_scratch) %}
  {% do weir_apply_or_recreate(relation, plan) %}
  {{ return({'relations': [relation]}) }}
{% endmaterialization %}
