-- rows: 20000 weir
CREATE TABLE tariff (meter int PRIMARY KEY, price numeric(6, 2));
INSERT INTO tariff SELECT i, 0.25 FROM generate_series(0, {n} / 10) i;
CREATE STREAM reading (meter int NOT NULL, kwh int NOT NULL);
-- append_rows: linear 1
INSERT INTO reading SELECT i * {salt} % {n} / 10, i % 9 FROM generate_series(1, {n}) i;
-- backfill_view: linear 1
CREATE MATERIALIZED VIEW bill AS SELECT meter, sum(kwh * price) AS due FROM reading JOIN tariff USING (meter) GROUP BY meter;
-- append_under_view: constant 100
INSERT INTO reading VALUES ({key} / 10, 1);
-- row_of_view: constant 200
SELECT due FROM bill WHERE meter = {key} / 10;
-- change_one_price: constant 50
UPDATE tariff SET price = 0.5 WHERE meter = {key} / 10;
-- end_of_stream: constant 50
SELECT * FROM reading ORDER BY weir_offset DESC LIMIT 10;
-- sum_of_stream: linear 3
SELECT sum(kwh) FROM reading;
-- command_sql: constant 3
weir sql -c "SELECT due FROM bill WHERE meter = {key} / 10";
-- command_prove_row: constant 3
weir prove --self-contained -o row.weir "SELECT due FROM bill WHERE meter = {key} / 10";
-- command_prove_join: constant 3
weir prove --self-contained -o row.weir "SELECT due, price FROM bill JOIN tariff USING (meter) WHERE meter = 7";
-- command_verify_row: constant 3
weir verify row.weir --trust genesis.json;
-- command_prove_view: linear 1
weir prove --self-contained -o view.weir "TABLE bill";
-- command_verify_view: linear 1
weir verify view.weir --trust genesis.json;
-- command_why: linear 1
weir why "SELECT * FROM bill WHERE meter = 7";
-- command_export: linear 1
weir export reading --to reading{n}.csv;
-- command_load: linear 1
weir load reading reading{n}.csv;
-- command_pull: constant 1
weir pull app --overwrite;
-- command_plan: constant 3
weir plan app;
