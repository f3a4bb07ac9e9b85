-- rows: 2000
CREATE TABLE kv (k int PRIMARY KEY, v bigint);
INSERT INTO kv SELECT i, 0 FROM generate_series(1, {n} * 10) i;
CREATE TABLE entry (id serial PRIMARY KEY, k int REFERENCES kv, amount int CHECK (amount > 0));
CREATE TABLE account (id int PRIMARY KEY, balance bigint);
INSERT INTO account SELECT i, 100 FROM generate_series(1, {n}) i;
CREATE TABLE audit (account int, before bigint, after bigint);
CREATE FUNCTION audited() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit VALUES (NEW.id, OLD.balance, NEW.balance); RETURN NEW; END $$;
CREATE TRIGGER audited AFTER UPDATE ON account FOR EACH ROW EXECUTE FUNCTION audited();
CREATE PROCEDURE pay(payer int, payee int) LANGUAGE plpgsql AS $$ BEGIN UPDATE account SET balance = balance - 1 WHERE id = payer; UPDATE account SET balance = balance + 1 WHERE id = payee; END $$;
ANALYZE kv, account;
-- single_inserts: constant 100
INSERT INTO entry (k, amount) VALUES ({key}, 1);
-- single_upserts: constant 100
INSERT INTO kv VALUES ({key}, 1) ON CONFLICT (k) DO UPDATE SET v = kv.v + 1;
-- procedure_calls: constant 100
CALL pay({key}, 1);
-- inserts_in_transaction: linear n transaction
INSERT INTO entry (k, amount) VALUES ({key}, 2);
-- updates_in_transaction: linear n transaction
UPDATE kv SET v = v + 1 WHERE k = {key};
-- insert_with_foreign_key: linear 1
INSERT INTO entry (k, amount) SELECT i * {salt} % {n} + 1, 3 FROM generate_series(1, {n} * 2) i;
-- update_under_trigger: linear 1
UPDATE account SET balance = balance + 1;
-- large_upsert: linear 1
INSERT INTO kv SELECT i * 2, 1 FROM generate_series(1, {n} * 10) i ON CONFLICT (k) DO UPDATE SET v = kv.v + 1;
-- large_merge: linear 1
MERGE INTO kv USING generate_series(1, {n} * 4) i ON k = i * 4 WHEN MATCHED THEN UPDATE SET v = v + 1 WHEN NOT MATCHED THEN INSERT VALUES (i * 4, 1);
-- large_update: linear 1
UPDATE kv SET v = v + 1;
-- copy_of_table: linear 1
CREATE TABLE copied AS SELECT * FROM kv;
-- temporary_table: linear 1
CREATE TEMP TABLE scratch_{n} AS SELECT * FROM kv;
-- add_constraint: linear 1
ALTER TABLE kv ADD CHECK (v >= 0);
-- large_delete: linear 1
DELETE FROM copied WHERE k % 2 = 0;
-- stored: linear 1
SELECT (SELECT sum(v) FROM kv), (SELECT sum(amount) FROM entry), (SELECT sum(after - before) FROM audit), (SELECT count(*) FROM copied);
