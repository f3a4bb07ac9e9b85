CREATE TABLE account (id int PRIMARY KEY, mail varchar(40), n int)
INSERT INTO account VALUES (1, 'A@example.org', 1), (2, 'a@example.org', 2), (3, NULL, 3), (4, NULL, 4)
CREATE UNIQUE INDEX ON account (lower(mail))
DELETE FROM account WHERE id = 2
CREATE UNIQUE INDEX ON account (lower(mail))
INSERT INTO account VALUES (5, 'a@EXAMPLE.org', 5)
INSERT INTO account VALUES (5, 'b@example.org', 5), (6, 'B@example.org', 6)
INSERT INTO account VALUES (5, 'a@EXAMPLE.org', 5) ON CONFLICT DO NOTHING
INSERT INTO account VALUES (5, 'a@EXAMPLE.org', 5) ON CONFLICT (lower(mail)) DO UPDATE SET n = excluded.n RETURNING *
INSERT INTO account VALUES (5, 'a@EXAMPLE.org', 5) ON CONFLICT (mail) DO NOTHING
INSERT INTO account VALUES (5, 'a@EXAMPLE.org', 5) ON CONFLICT (upper(mail)) DO NOTHING
UPDATE account SET mail = 'a@example.ORG' WHERE id = 1
UPDATE account SET mail = 'a@example.org' WHERE id = 3
UPDATE account SET mail = 'C@example.org' WHERE lower(mail) = 'a@example.org'
INSERT INTO account VALUES (7, 'a@example.org', 7)
SELECT id FROM account WHERE lower(mail) = lower('c@EXAMPLE.org')
SELECT id FROM account WHERE lower(mail) > 'b' OR n = 3
SELECT id FROM account WHERE n > 0 AND lower(mail) IS NULL
CREATE TABLE child (mail varchar(40) REFERENCES account (mail))
-- The index follows its columns.
ALTER TABLE account RENAME mail TO "E-Mail"
ALTER TABLE account ALTER "E-Mail" TYPE varchar(80)
INSERT INTO account VALUES (8, 'A@example.org', 8)
ALTER TABLE account ALTER "E-Mail" TYPE text USING 'x'
ALTER TABLE account ALTER "E-Mail" TYPE int USING id #refused
ALTER TABLE account ALTER "E-Mail" TYPE text USING "E-Mail" || '.', ALTER n TYPE bigint
INSERT INTO account VALUES (8, 'A@example.org.', 8)
CREATE TABLE twin (extra int, LIKE account INCLUDING ALL)
INSERT INTO twin VALUES (1, 1, 'x', 1), (2, 2, 'X', 2)
SELECT indexname FROM pg_indexes WHERE schemaname = 'p'
ALTER TABLE account DROP "E-Mail", DROP id
SELECT indexname FROM pg_indexes WHERE schemaname = 'p'
-- Equal values can give different results.
CREATE TABLE price (id int PRIMARY KEY, p numeric)
CREATE UNIQUE INDEX ON price ((p::text))
INSERT INTO price VALUES (1, 1.0), (2, 1.00)
UPDATE price SET p = 1.00 WHERE id = 1
UPDATE price SET p = 1.000 WHERE id = 1
INSERT INTO price VALUES (3, 1.0)
-- Columns beside expressions, NULLs, predicates and constants.
CREATE TABLE slot (room int, name text, open bool)
CREATE UNIQUE INDEX ON slot (room DESC, coalesce(name, ''), (room % 2)) WHERE open
CREATE UNIQUE INDEX ON slot (upper(name), (room)) NULLS NOT DISTINCT WHERE NOT open
INSERT INTO slot VALUES (1, NULL, true), (1, NULL, false), (1, NULL, NULL), (1, NULL, NULL)
INSERT INTO slot VALUES (1, '', true)
INSERT INTO slot VALUES (1, NULL, false)
INSERT INTO slot VALUES (1, '', true) ON CONFLICT ((room % 2), room, coalesce(name, '')) WHERE open DO NOTHING
SELECT * FROM slot WHERE room = 1 AND coalesce(name, '') = ''
SELECT indexrelid::regclass::text, indisunique, indnatts, 0 = ANY (indkey) FROM pg_index WHERE indrelid = 'slot'::regclass
CREATE TABLE single (n int)
CREATE UNIQUE INDEX ON single ((true))
INSERT INTO single VALUES (1)
INSERT INTO single VALUES (2)
TRUNCATE single
INSERT INTO single VALUES (2)
-- A dump of PostgreSQL spells out casts that queries omit.
CREATE TABLE dumped (mail varchar(40), at timestamptz)
CREATE UNIQUE INDEX ON dumped USING btree (lower((mail)::text))
INSERT INTO dumped VALUES ('a'), ('A') ON CONFLICT (lower(mail)) DO NOTHING
CREATE UNIQUE INDEX ON dumped (((at AT TIME ZONE 'UTC')::date))
ALTER TABLE dumped ALTER at TYPE timestamptz(3)
INSERT INTO dumped VALUES ('b', '2026-03-01 01:00+00'), ('c', '2026-03-01 23:00+00')
