CREATE SEQUENCE s
CREATE TABLE t (less boolean, next bigint)
INSERT INTO t (less) VALUES ((nextval('s'), 1) < (1, 2))
UPDATE t SET next = nextval('s')
