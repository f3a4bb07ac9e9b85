{# The macros of dbt-postgres that differ for Weir. #}

{# dbt knows a stream as a table. #}
{% macro weir__drop_table(relation) -%}
  drop {{ 'stream' if adapter.kind_of(relation) == 'stream' else 'table' }}
  if exists {{ relation }} cascade
{%- endmacro %}


{% macro weir__load_csv_rows(model, agate_table) %}
  {% set columns = get_seed_column_quoted_csv(model, agate_table.column_names) %}
  {% set sql = 'copy ' ~ this.render() ~ ' (' ~ columns ~ ') from stdin with (format csv)' %}
  {% do adapter.copy_rows(sql, agate_table) %}
  {{ return(sql) }}
{% endmacro %}


{#
  On protocol version 4, every role can read a relation until its owner restricts it. That is not a
  grant for dbt to revoke, unless the model lists its readers.
#}
{% macro weir__get_show_grant_sql(relation) %}
  {{ postgres__get_show_grant_sql(relation) }}
  and (grantee, privilege_type) <> ('PUBLIC', 'SELECT')
{% endmacro %}


{% macro weir__apply_grants(relation, grant_config, should_revoke=true) %}
  {% do default__apply_grants(relation, grant_config, should_revoke) %}
  {% for privilege, grantees in (grant_config or {}).items() %}
    {% if privilege | lower == 'select' and 'public' not in grantees | map('lower') %}
      {% set public = run_query(postgres__get_show_grant_sql(relation)
        ~ " and grantee = 'PUBLIC' and privilege_type = 'SELECT'") %}
      {% if public.rows %}
        {% do call_dcl_statements([get_revoke_sql(relation, 'select', ['PUBLIC'])]) %}
      {% endif %}
    {% endif %}
  {% endfor %}
{% endmacro %}
