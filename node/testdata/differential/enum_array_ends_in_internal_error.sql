SELECT 1 FROM (SELECT array_agg('ok'::mood) y) s WHERE y <> 'ok'
