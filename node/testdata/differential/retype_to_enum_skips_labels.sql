CREATE TABLE t (s varchar(12), a text)
INSERT INTO t VALUES ('nonsense', 'nonsense')
ALTER TABLE t ALTER s TYPE mood
ALTER TABLE t ALTER a TYPE inet
ALTER TABLE t ALTER s TYPE mood USING s::mood
UPDATE t SET s = 'ok'
ALTER TABLE t ALTER s TYPE mood USING s::mood
ALTER TABLE t ALTER s TYPE text
