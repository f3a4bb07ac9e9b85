{{ config(materialized='table', indexes=[{'columns': ['lower(name)'], 'unique': true}]) }}
with totals as (
    select customer_id, min(ordered_on) as first_order, count(*) as orders
    from {{ ref('orders') }}
    group by 1
)
select c.id as customer_id, c.name, t.first_order, coalesce(t.orders, 0) as orders
from {{ ref('raw_customers') }} c
left join totals t on t.customer_id = c.id
