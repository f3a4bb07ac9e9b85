select 1
where (select sum(total) from {{ ref('revenue') }})
    <> (select sum(amount) from {{ ref('raw_orders') }})
