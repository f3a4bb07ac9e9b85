CREATE TABLE t (a int)
COPY t (a, a) TO STDOUT
