package nodetest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/nodetest"
)

func TestCopySharesTheTransactionOfItsPipeline(t *testing.T) {
	c := nodetest.Connect(t, nodetest.Start(t).DSN("weir"))
	nodetest.ExpectAll(t, c,
		"CREATE TABLE t (n int, v text); CREATE STREAM s (n int, v text); CREATE TABLE log (n int)", "")
	type messages = []pgproto3.FrontendMessage
	execute := func(text string) messages {
		return messages{&pgproto3.Parse{Query: text}, &pgproto3.Bind{}, &pgproto3.Execute{}}
	}
	sync, flush := messages{&pgproto3.Sync{}}, messages{&pgproto3.Flush{}}
	for _, into := range []string{"t", "s"} {
		stored := 0
		for _, rows := range []int{1, 9000} { // the latter need a load
			data := messages{
				&pgproto3.CopyData{Data: []byte(strings.Repeat("1\tsome fifteen bytes\n", rows))},
				&pgproto3.CopyDone{},
			}
			copyIn := execute("COPY " + into + " FROM STDIN")
			insert := execute("INSERT INTO log VALUES (1)")
			for _, head := range []messages{
				slices.Concat(copyIn, data),
				slices.Concat(copyIn, sync, data, flush), // libpq's Sync is ignored during a COPY
				slices.Concat(insert, copyIn, data),
			} {
				for _, failing := range []string{"SELECT 1 / 0", "INSERT INTO log VALUES (1 / 0)"} {
					got := exchange(t, c, slices.Concat(head, execute(failing), sync))
					if got != "error 22012\n" {
						t.Errorf("%d rows for %s: %s", rows, into, got)
					}
				}
			}
			nodetest.ExpectAll(t, c, "SELECT count(*) FROM "+into, fmt.Sprint(stored))
			exchange(t, c, slices.Concat(copyIn, data, insert, sync))
			stored += rows
			nodetest.ExpectAll(t, c, "SELECT count(*) FROM "+into, fmt.Sprint(stored),
				"DELETE FROM log", "DELETE 1")
		}
	}
}
