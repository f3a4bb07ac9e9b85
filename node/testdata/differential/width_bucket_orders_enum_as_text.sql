CREATE TABLE t (m mood)
INSERT INTO t VALUES ('happy'), ('sad'), ('ok'), ('ecstatic'), (NULL)
CREATE TABLE u AS SELECT m, width_bucket(m, ARRAY['ok', 'happy']::mood[]) AS a, width_bucket(m, '{sad,ecstatic}') AS b FROM t
