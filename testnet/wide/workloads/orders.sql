-- rows: 20000
CREATE TABLE customer (id int PRIMARY KEY, name text, region int, orders int DEFAULT 0);
INSERT INTO customer SELECT i, 'customer ' || i, i % 12 FROM generate_series(0, {n} / 10) i;
CREATE TABLE orders (id int PRIMARY KEY, customer int, parent int, at timestamp, amount numeric(12, 2), status text, note text);
INSERT INTO orders SELECT i, i * {salt} % {n} / 10, nullif(i / 2, 0), timestamp '2020-01-01' + i * interval '1 min', i * {salt} % 9973 / 7.0, (ARRAY['new', 'paid', 'sent'])[i % 3 + 1], md5(i::text) FROM generate_series(1, {n}) i;
CREATE INDEX ON orders (customer, at);
CREATE INDEX ON orders (status, at);
CREATE INDEX ON orders (at);
CREATE TABLE band (low int PRIMARY KEY, high int, rate int);
INSERT INTO band SELECT i * 10, i * 10 + 9, i % 7 FROM generate_series(0, {n} / 10) i;
CREATE VIEW named AS SELECT o.id, o.at, o.amount, c.name FROM orders o JOIN customer c ON c.id = o.customer;
ANALYZE customer, orders, band;
-- row_by_key: constant 500
SELECT * FROM orders WHERE id = {key};
-- rows_by_index: constant 200
SELECT id, amount FROM orders WHERE customer = {key} / 10;
-- row_through_view: constant 200
SELECT * FROM named WHERE id = {key};
-- two_indexes: constant 50
SELECT id FROM orders WHERE id = {key} OR customer = 7;
-- keyset_page: constant 50
SELECT id FROM orders WHERE (customer, at) > ({key} / 10, '2020-01-01') ORDER BY customer, at LIMIT 20;
-- last_hour: constant 50
SELECT count(*) FROM orders WHERE at > localtimestamp - interval '1 hour';
-- latest_with_join: constant 50
SELECT * FROM named ORDER BY at DESC LIMIT 20;
-- latest_of_union: constant 20
SELECT id FROM (SELECT id FROM orders UNION ALL SELECT id FROM customer) x ORDER BY id DESC LIMIT 10;
-- page_with_subqueries: constant 20
SELECT id, (SELECT count(*) FROM orders WHERE customer = c.id), (SELECT max(at) FROM orders WHERE customer = c.id) FROM customer c WHERE id >= {key} / 10 ORDER BY id LIMIT 20;
-- page_with_previous_row: constant 5
SELECT id, (SELECT p.id FROM orders p WHERE p.id < o.id ORDER BY p.id DESC LIMIT 1) AS previous FROM orders o ORDER BY id DESC LIMIT 10;
-- lateral_top_three: constant 20
SELECT c.id, o.id FROM customer c, LATERAL (SELECT id FROM orders WHERE customer = c.id ORDER BY at DESC LIMIT 3) o WHERE c.id < 20;
-- any_row: constant 50
SELECT EXISTS (SELECT FROM orders WHERE status = 'paid');
-- above_maximum: constant 20
SELECT id FROM orders WHERE id > (SELECT max(id) - 10 FROM orders);
-- ancestors: constant 50
WITH RECURSIVE up AS (SELECT id, parent FROM orders WHERE id = {key} UNION ALL SELECT o.id, o.parent FROM orders o JOIN up ON o.id = up.parent) SELECT id FROM up;
-- first_of_each: constant 20
SELECT DISTINCT ON (customer) customer, at FROM orders WHERE customer < 5 ORDER BY customer, at DESC;
-- offset_page: linear 5
SELECT * FROM orders ORDER BY id OFFSET {n} / 2 LIMIT 10;
-- sums_by_region: linear 3
SELECT region, sum(amount), count(DISTINCT customer) FROM orders o JOIN customer c ON c.id = o.customer GROUP BY 1;
-- rollup: linear 3
SELECT status, date_trunc('month', at), sum(amount) FROM orders GROUP BY ROLLUP (1, 2);
-- running_sum: linear 1
SELECT max(s) FROM (SELECT sum(amount) OVER (PARTITION BY customer ORDER BY at) s FROM orders) x;
-- median: linear 1
SELECT status, percentile_disc(0.5) WITHIN GROUP (ORDER BY amount) FROM orders GROUP BY 1;
-- without_orders: linear 3
SELECT count(*) FROM customer c WHERE NOT EXISTS (SELECT FROM orders WHERE customer = c.id AND amount > 1400);
-- range_join: linear 1
SELECT sum(rate) FROM orders JOIN band ON id BETWEEN low AND high WHERE id <= {n} / 4;
-- text_search: linear 3
SELECT count(*) FROM orders WHERE note LIKE '%abc%' OR note ~ '^f+0';
-- many_rows: linear 1
SELECT * FROM orders WHERE id <= {n} / 4;
-- update_by_key: constant 100
UPDATE orders SET amount = amount + 1 WHERE id = {key};
-- update_by_index: constant 50
UPDATE orders SET amount = amount + 1 WHERE customer = {key} / 10;
-- update_without_index: linear 3
UPDATE orders SET amount = 0 WHERE note = md5({key}::text);
-- queue_claim: constant 30
UPDATE orders SET status = 'taken' WHERE id = (SELECT id FROM orders WHERE status = 'new' AND at < localtimestamp ORDER BY at LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id;
-- expire_nothing: constant 20
DELETE FROM orders WHERE at < localtimestamp - interval '100 years';
-- update_counters: constant 10
UPDATE customer c SET orders = (SELECT count(*) FROM orders o WHERE o.customer = c.id) WHERE id < 10;
-- update_a_tenth: linear 1
UPDATE orders SET amount = amount * 2 WHERE id % 10 = 0;
-- create_index: linear 1
CREATE INDEX ON orders (note);
-- totals: linear 3
SELECT status, sum(amount), (SELECT sum(orders) FROM customer) FROM orders GROUP BY 1;
