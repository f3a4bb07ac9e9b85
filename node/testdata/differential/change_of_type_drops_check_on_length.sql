CREATE TABLE t (n text CHECK (length(n) <= 3), "Long" varchar(20000))
CREATE TABLE u (LIKE t)
INSERT INTO u VALUES ('abcdef')
ALTER TABLE t ALTER n TYPE varchar(20), ALTER "Long" TYPE text
INSERT INTO t VALUES ('abcdef')
INSERT INTO t VALUES ('a', repeat('x', 20001))
