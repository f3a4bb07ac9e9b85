package node_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/app/tx"
	"weir/client"
	"weir/node"
	"weir/node/config"
	weirv1 "weir/proto/weir/v1"
)

// The lexer takes minutes for the last statement, for which a rejected transaction has not paid.
func TestRejectedStatementDoesNotStallBlocks(t *testing.T) {
	n := makeNetwork(t, func(*parameters) {})
	n.adjust = func(o *node.Options) { o.Audit = config.DefaultAudit() }
	n.start(t)
	c := sure(client.New("http://" + n.http))
	st := sure(c.Status(t.Context()))
	domain := tx.Domain{ChainID: st.ChainID, GenesisHash: [tx.HashSize]byte(st.GenesisHash)}
	_, err := c.Submit(t.Context(), sure(tx.Sign(n.devices, domain, &weirv1.Header{
		Role: "weir", ValidUntil: uint64(st.Height) + 500, Nonce: 1,
		Operations: []*weirv1.Operation{
			tx.StatementOp("DROP TABLE missing"),
			tx.StatementOp("DROP E'" + strings.Repeat(`\u`, 400_000) + "'"),
		},
	}, nil)))
	wantMatch(t, err, "does not exist")
	execAll(t, n.connect(t), "CREATE TABLE later (id int)")
	wantMatch(t, string(sure(os.ReadFile(filepath.Join(n.home, "audit.jsonl")))),
		`"transaction","ok":false.*DROP TABLE missing.*42P01`, `"suppressed".*"count":1`,
		`"transaction","ok":true.*CREATE TABLE later`)
}
