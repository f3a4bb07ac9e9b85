CREATE TYPE e AS ENUM ('a')
CREATE TABLE t (id int, n int, c char(2), j json, x e, CONSTRAINT k CHECK (to_jsonb(t) ->> 'n' <> '5'))
CREATE POLICY p ON t USING (to_jsonb(t) ->> 'n' = '1')
SELECT qual LIKE '%to_jsonb(t%' FROM pg_policies WHERE policyname = 'p'
SELECT pg_get_constraintdef(oid) LIKE '%to_jsonb(t%' FROM pg_constraint WHERE conname = 'k'
DROP POLICY p ON t
ALTER TABLE t ALTER n TYPE bigint
INSERT INTO t (id, n) VALUES (1, 5)
INSERT INTO t (id, n) VALUES (1, 6)
