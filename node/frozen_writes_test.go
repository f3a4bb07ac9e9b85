package node_test

import "testing"

func TestOlderNetworksRefuseWritesThatMissRows(t *testing.T) {
	c, _ := writeRoutes(t, 2)
	expectAll(t, c,
		"CREATE TABLE days (at timestamp PRIMARY KEY)", "",
		"INSERT INTO days VALUES ('2020-01-01'), ('2020-01-01 10:00')", "",
		"DELETE FROM days WHERE at::date = '2020-01-01'", "0A000",
		"DELETE FROM days WHERE (at::date = '2020-01-01') IS TRUE", "DELETE 2",
		"CREATE TABLE t (id int8, code varchar(3), eur numeric(4, 1), PRIMARY KEY (id, code, eur))", "",
		"INSERT INTO t VALUES (1, 'a', 0.1), (2, 'a', 1), (2, 'a', 1.2)", "",
		"DELETE FROM t WHERE id = 1::float8 AND code::text = 'a' AND eur = 0.1::float8", "DELETE 1",
		"DELETE FROM t WHERE id = 2 AND code = 'a' AND eur::int = 1", "0A000",
		"DELETE FROM t WHERE id = (random() * 3)::int AND code = 'a' AND eur = 1", "0A000",
		"DELETE FROM t WHERE eur::int = 1", "DELETE 2",
	)
}

func TestOlderNetworksRefuseToMoveChildrenTwice(t *testing.T) {
	c, _ := writeRoutes(t, 2)
	expectAll(t, c,
		"CREATE TABLE p (id int PRIMARY KEY)", "",
		"CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p ON UPDATE CASCADE)", "",
		"INSERT INTO p VALUES (1), (2)", "",
		"INSERT INTO c VALUES (1, 1), (2, 2)", "",
		"UPDATE p SET id = id + 1", "23505",
		"UPDATE p SET id = id - 1", "UPDATE 2",
		"SELECT p FROM c ORDER BY id", "0;1",
	)
}
