{{ config(
    materialized='materialized_view',
    indexes=[{'columns': ['customer_id'], 'unique': true}, {'columns': ['total']}],
) }}
select customer_id, sum(amount) as total from {{ ref('raw_orders') }} group by customer_id
