CREATE MATERIALIZED VIEW predicted AS SELECT day, predict(heating, temp) AS kwh FROM demand;
MERGE INTO demand d USING (VALUES (60, 1), (61, 2)) v (day, temp) ON d.day = v.day
  WHEN MATCHED THEN UPDATE SET temp = v.temp WHEN NOT MATCHED THEN INSERT VALUES (v.day, v.temp, 57);
