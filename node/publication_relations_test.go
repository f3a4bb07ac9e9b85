package node_test

import (
	"testing"

	"weir/node/nodetest"
)

func TestPublicationHasOnlyTheNamedRelations(t *testing.T) {
	c := nodetest.Connect(t, newNetwork(t).url())
	runEach(t, c, "CREATE TABLE t (n int, secret text)", "CREATE VIEW v AS SELECT n FROM t",
		`CREATE STREAM "S" (n int) WITH (corrections = true)`, "CREATE TEMP TABLE scratch (n int)")
	const create = "CREATE PUBLICATION p FOR TABLE "
	nodetest.ExpectAll(t, c, create+"v", "22023", create+"scratch", "22023", create+`public."S"`, "",
		"SELECT tablename FROM pg_publication_tables", "S", "ALTER PUBLICATION p ADD TABLE T", "")
	// A dump has the first of these.
	const owner = "ALTER PUBLICATION p OWNER TO "
	nodetest.ExpectAll(t, c, owner+"weir", "", owner+"other", "0A000")
}
