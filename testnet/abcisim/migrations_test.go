package abcisim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"weir/app/tx"
	"weir/internal/longtest"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/engine"
)

var migrations = flag.Int("migrations", longtest.Choose(4, 12), "networks of TestMigrations")

// TestMigrations sends random transactions that mix DDL and DML, including on relations from
// protocol version 1 and on views that are being backfilled or replaced. After each block, the
// views must equal the oracle's, names and indexes must be consistent, and a restarted node must
// agree. For a longer run, use -migrations 10000.
func TestMigrations(t *testing.T) {
	text, err := os.ReadFile("testdata/migrations.txt")
	if err != nil {
		t.Fatal(err)
	}
	setup, forms, _ := strings.Cut(string(text), "\n\n")
	for seed := range *migrations {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := &migration{
				Script: migrated(t, seed, setup), draw: rand.New(rand.NewPCG(uint64(seed), 1)),
				forms: strings.Split(strings.TrimSpace(forms), "\n"),
			}
			applied := 0
			for range 12 {
				applied += m.transact()
			}
			if applied < 6 {
				t.Errorf("only %d statements have applied", applied)
			}
		})
	}
}

// migrated returns a network with some relations. The seed selects the protocol version; a network
// of version 1 is then upgraded to version 2.
func migrated(t *testing.T, seed int, setup string) *Script {
	version := []uint32{protocol.Newest, 2, protocol.First}[seed%3]
	x := Restarting(t, version, fmt.Sprint("backfill_rows=", 1+seed%2*100))
	x.Block(nil)
	x.Exec(setup, false)
	if version == protocol.First {
		x.Exec(fmt.Sprintf("CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, "+
			"note text); INSERT INTO protocol_upgrade VALUES (2, %d, '')", len(x.history)+4), false)
		x.Block(nil)
		x.Block(nil)
	}
	x.stage(&datadriven.TestData{
		Cmd: "stage", CmdArgs: arguments("load=1", "of=t"), Input: "SELECT id + 40, id + 40, p FROM t",
	})
	x.DeclaredWork = 20_000
	return x
}

type migration struct {
	*Script
	draw  *rand.Rand
	forms []string
}

var (
	blank  = regexp.MustCompile(`\$[A-Z]`)
	blanks = map[string][]string{
		"$T": {"t", "t", "u", "k"}, "$V": {"v", "w", "y"}, "$I": {"i", "j"},
		"$N": {"1", "2", "5", "6", "7", "8", "9"},
		"$R": {"t", "t", "u", "k", "v", "v", "w", "y", "s", "pv", "u_history"},
		"$Q": {
			"SELECT id, n FROM $R", "SELECT id, max(n) AS n FROM $R GROUP BY id",
			"SELECT a.id, b.n FROM $R a JOIN $R b ON a.id = b.id",
		},
	}
)

func (m *migration) statement() string {
	s := m.forms[m.draw.IntN(len(m.forms))]
	for blank.MatchString(s) {
		s = blank.ReplaceAllStringFunc(s, func(k string) string {
			return blanks[k][m.draw.IntN(len(blanks[k]))]
		})
	}
	return s
}

func (m *migration) body(statements ...string) []byte {
	var ops []*weirv1.Operation
	for _, s := range statements {
		ops = append(ops, tx.StatementOp(s))
	}
	return m.Sign(ops, nil)
}

// longer tries to extend statements by one more that is accepted after them. Its probing
// transactions end with a failing statement, so they have no effect.
func (m *migration) longer(statements []string) []string {
	var tries []string
	var txs [][]byte
	for range 6 {
		tries = append(tries, m.statement())
		txs = append(txs, m.body(slices.Concat(statements, tries[len(tries)-1:],
			[]string{"DROP TABLE nowhere"})...))
	}
	m.now = m.now.Add(time.Second)
	if err := m.execute(txs); err != nil {
		m.t.Fatal(err)
	}
	for i, r := range m.LastBlock.Txs {
		if r.Rejected.Code == tx.CodeInternal {
			m.t.Fatalf("%q: %v", append(statements, tries[i]), r.Rejected)
		}
		if strings.Contains(r.Rejected.Message, "nowhere") {
			return append(statements, tries[i])
		}
	}
	return statements
}

// transact sends up to four statements in one transaction, and returns how many were applied.
func (m *migration) transact() int {
	var statements []string
	for range 1 + m.draw.IntN(4) {
		statements = m.longer(statements)
	}
	if len(statements) == 0 {
		return 0
	}
	m.t.Logf("%q", statements)
	m.Block([][]byte{m.body(statements...)})
	if err := m.crash(m.nodes[1]); err != nil {
		m.t.Fatal(err)
	}
	snap := m.nodes[0].app.Snapshot()
	for _, r := range snap.Catalog.All() {
		if st, _ := snap.Status(r.ID); st.Reason == engine.ReasonInternal {
			m.t.Fatalf("the step of %s has failed", r.Name)
		}
	}
	if m.LastBlock.Txs[0].Rejected != nil {
		return 0
	}
	return len(statements)
}
