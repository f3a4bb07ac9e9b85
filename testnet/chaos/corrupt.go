package chaos

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	weir "weir/client"
	"weir/client/api"
	"weir/consensus"
	"weir/testnet"
)

// CorruptOptions describe a search with damaged files.
type CorruptOptions struct {
	Seed     uint64
	Cases    int        // including those of earlier calls
	Progress func(Case) // called after each new one
}

// Case is the result of damaging one file.
type Case struct {
	Seed   uint64 `json:"seed"`
	Number int    `json:"number"`
	Damage
	Symptom string `json:"symptom,omitempty"` // the error with which the damage showed, if it did
	Remedy  string `json:"remedy,omitempty"`  // mend or restore
	Wrong   string `json:"wrong,omitempty"`   // a wrong answer, or a second signature
	Stuck   string `json:"stuck,omitempty"`   // why the node did not serve again
}

// Failed reports whether the case has found a fault.
func (c Case) Failed() bool { return c.Wrong != "" || c.Stuck != "" }

// CorruptReport is the result of a search with damaged files.
type CorruptReport struct {
	Passed bool    `json:"passed"`
	Checks []Check `json:"checks"`
	Cases  []Case  `json:"cases"`
}

// The files of a search in the network's directory.
const (
	CasesFile    = "cases.jsonl"
	originalFile = "original.json"
	originalDir  = "original"
	backupDir    = "backup"
)

// original is what a node must answer, whichever file is damaged.
type original struct {
	Height  int64 // of the last block
	Signed  []int64
	Queries []string
	Answers []string
}

// FrequentCheckpoints is a testnet.HomesFunc for Corrupt, whose short chain needs checkpoints.
func FrequentCheckpoints(n *testnet.Network, appState []byte) error {
	return testnet.MakeHomes(n, bytes.Replace(appState, []byte(`"checkpoint_blocks":500`),
		[]byte(`"checkpoint_blocks":10`), 1))
}

// Corrupt fills the home of a sole validator, and then for each case damages one file in a copy,
// starts the node, and compares its answers with the original ones. No peer can make up for lost
// data. If the node fails, it is repaired and asked again. A later call resumes the search, and
// repeats the cases that failed.
func Corrupt(ctx context.Context, net *testnet.Network, o CorruptOptions) (
	_ *CorruptReport, err error,
) {
	r, log := newRun(net, o.Seed), filepath.Join(net.Dir, CasesFile)
	defer func() { err = errors.Join(err, net.Down()) }()
	want, err := r.loadOriginal(ctx)
	if err != nil {
		return nil, err
	}
	earlier, err := readLines[Case](log)
	passed := map[int]Case{}
	for _, c := range earlier {
		if c.Seed == o.Seed && !c.Failed() {
			passed[c.Number] = c
		}
	}
	var cases []Case
	for n := 1; n <= o.Cases && err == nil; n++ {
		c, done := passed[n]
		if !done {
			c = Case{Seed: o.Seed, Number: n}
			if err = r.runCase(&c, want); ctx.Err() != nil { // Ctrl-C also ends a repair
				err = nil
				break
			} else if err == nil {
				err = appendLines(log, c)
				o.Progress(c)
			}
		}
		cases = append(cases, c)
	}
	right := Check{Name: "a damaged file causes no wrong answer and no second signature"}
	repaired := Check{Name: "the node serves again after the documented repair"}
	for _, c := range cases {
		right.expect(c.Wrong == "", "case %d, %v: %s", c.Number, c.Damage, c.Wrong)
		repaired.expect(c.Stuck == "", "case %d, %v: %s", c.Number, c.Damage, c.Stuck)
	}
	checks := []Check{right, repaired}
	return &CorruptReport{allPassed(checks), checks, cases}, err
}

func (r *run) runCase(c *Case, want *original) (err error) {
	if err := r.resetData(); err != nil {
		return err
	}
	c.Damage, err = damageFile(r.dataDir(0), rand.New(rand.NewPCG(c.Seed, uint64(c.Number))))
	if err != nil {
		return err
	}
	const repairs = 2 // a restore can need a repair as well
	for attempt := 0; !c.Failed(); attempt++ {
		var answers []string
		answers, err = r.interrogate(want)
		if i := firstDifference(answers, want.Answers); i >= 0 {
			c.Wrong = fmt.Sprintf("%s gave %.200s, not %.200s", want.Queries[i], answers[i],
				want.Answers[i])
		} else if err == nil && slices.Compare(r.signed(0), want.Signed) <= 0 {
			c.Wrong = fmt.Sprintf("the signing state went from %v to %v", want.Signed, r.signed(0))
		} else if err == nil {
			return nil
		} else if attempt == repairs || errors.Is(err, context.DeadlineExceeded) {
			c.Stuck = err.Error()
		} else {
			lines := strings.Split(strings.TrimSpace(err.Error()), "\n")
			c.Symptom = lines[len(lines)-1]
			c.Remedy, err = r.repair(0, "restore", filepath.Join(r.net.Dir, backupDir), "--replace")
			if err != nil {
				c.Stuck = err.Error()
			}
		}
	}
	return os.Rename(r.net.Nodes[0].Log(),
		filepath.Join(r.net.Dir, fmt.Sprintf("case-%d-%d.log", c.Seed, c.Number)))
}

func firstDifference(got, want []string) int {
	for i, answer := range got {
		if answer != want[i] {
			return i
		}
	}
	return -1
}

// resetData gives the node a copy of the original data, and an empty log.
func (r *run) resetData() error {
	data := r.dataDir(0)
	err := errors.Join(r.net.Down(), os.RemoveAll(data), os.RemoveAll(data+".before-restore"),
		os.RemoveAll(r.net.Nodes[0].Log()))
	if err != nil {
		return err
	}
	return os.CopyFS(data, os.DirFS(filepath.Join(r.net.Dir, originalDir)))
}

// Queries that are not SQL.
const (
	askHeader  = "the hash of the last block"
	askAppHash = "the app hash"
	askProof   = "a proof"
)

// interrogate starts the node, and returns its answers up to the first failure.
func (r *run) interrogate(want *original) (answers []string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), RecoveryLimit)
	defer cancel()
	if err := r.net.Start(0, true); err != nil {
		return nil, err
	}
	defer func() { _ = r.net.Kill(0) }() // it may have exited
	if _, err := r.net.WaitFor(ctx, 0, func(*api.Status) bool { return true }); err != nil {
		return nil, err
	}
	c := r.newClient(0)
	defer c.disconnect()
	node, err := weir.New(r.net.Nodes[0].HTTP())
	if err != nil {
		return nil, err
	}
	defer node.Close()
	for _, query := range want.Queries {
		var answer any
		switch query {
		case askHeader:
			answer, err = r.blockHash(want.Height)
		case askAppHash:
			var hash *api.AppHash
			if hash, err = node.AppHash(ctx, want.Height); err == nil {
				answer = *hash
			}
		case askProof:
			answer, err = r.proveNumber(ctx, node, "SELECT sum(balance) FROM accounts")
		default:
			answer, err = c.answer(ctx, query)
		}
		if err != nil {
			return answers, fmt.Errorf("%s: %w", query, errors.Join(ctx.Err(), err))
		}
		answers = append(answers, fmt.Sprint(answer))
	}
	return answers, nil
}

// answer returns the rows of a statement as text. An error that blames the statement, such as a
// missing table, counts as an answer.
func (c *client) answer(ctx context.Context, sql string) (string, error) {
	if err := c.connect(ctx); err != nil {
		return "", err
	}
	results, err := c.conn.PgConn().Exec(ctx, sql).ReadAll()
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && (e.Code[0] == '2' || e.Code[0] == '4') {
		return e.Error(), nil
	} else if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s", results[0].Rows), nil
}

// blockHash asks CometBFT's RPC for the hash of a block.
func (r *run) blockHash(height int64) (string, error) {
	text, err := fetch(r.net.Nodes[0].Ports.RPC, fmt.Sprint("/commit?height=", height))
	if err != nil {
		return "", err
	}
	var res struct {
		Result struct {
			Signed struct {
				Commit struct {
					ID struct{ Hash string } `json:"block_id"`
				}
			} `json:"signed_header"`
		}
	}
	if json.Unmarshal(text, &res) != nil || res.Result.Signed.Commit.ID.Hash == "" {
		return "", fmt.Errorf("no commit in %s", text)
	}
	return res.Result.Signed.Commit.ID.Hash, nil
}

const corruptSchema = `;
CREATE STREAM sales (id bigint, shop int, note text);
CREATE TABLE items (id bigint PRIMARY KEY, shop int, name text);
CREATE INDEX ON items (name);
CREATE TABLE probes (shop int PRIMARY KEY);
CREATE MATERIALIZED VIEW shops AS SELECT shop, count(*) AS n, max(note) AS top
  FROM sales GROUP BY shop;
CREATE MATERIALIZED VIEW probed AS SELECT id, note FROM probes JOIN sales USING (shop)`

const corruptRows = `
INSERT INTO items SELECT g, g % 7, md5(g::text) FROM generate_series(1, 6000) g;
INSERT INTO sales SELECT g, g % 7, md5(g::text) FROM generate_series(1, 6000) g`

// corruptQueries read every row, the history since a height, and the state of a join. The write is
// idempotent, because it is repeated after a repair.
func corruptQueries(since, last int64) []string {
	digest := func(columns, from string) string {
		return "SELECT count(*), md5(string_agg(concat_ws(',', " + columns + "), ';' ORDER BY id)) " +
			"FROM " + from
	}
	return []string{
		digest("id, shop, name", "items"), digest("id, shop, note, weir_offset", "sales"),
		"SELECT * FROM shops ORDER BY shop", "SELECT * FROM accounts, total ORDER BY id",
		"SELECT id FROM items WHERE name = md5('77')", "SELECT * FROM counted",
		fmt.Sprint("SELECT * FROM shops ORDER BY shop AS OF HEIGHT ", since),
		fmt.Sprintf("SUBSCRIBE accounts AS OF HEIGHT %d UP TO HEIGHT %d", since, last),
		askAppHash, askHeader,
		"INSERT INTO probes VALUES (3) ON CONFLICT DO NOTHING", digest("id, note", "probed"), askProof,
	}
}

// loadOriginal returns the answers of the undamaged home, which it creates at the first call.
func (r *run) loadOriginal(ctx context.Context) (*original, error) {
	path := filepath.Join(r.net.Dir, originalFile)
	if saved, err := readLines[*original](path); err != nil {
		return nil, err
	} else if len(saved) > 0 {
		return saved[0], nil
	}
	// An interrupted preparation could not be resumed, and takes only seconds.
	since, err := r.fillHome(context.WithoutCancel(ctx))
	if err != nil {
		return nil, fmt.Errorf("fill the home: %w", err)
	}
	o := &original{Signed: r.signed(0)}
	// Opening a store changes it, so the commands get a copy.
	err = errors.Join(os.Rename(r.dataDir(0), filepath.Join(r.net.Dir, originalDir)), r.resetData())
	if err == nil {
		o.Height, _, err = consensus.LastHeader(r.net.Nodes[0].Home)
	}
	if err == nil {
		err = errors.Join(r.weir(0, "backup", "--to", filepath.Join(r.net.Dir, backupDir)), r.resetData())
	}
	if err != nil {
		return nil, err
	}
	o.Queries = corruptQueries(since, o.Height)
	if o.Answers, err = r.interrogate(o); err != nil {
		return nil, err
	}
	for i, answer := range o.Answers {
		if strings.HasPrefix(answer, "ERROR") || answer == "-1" {
			return nil, fmt.Errorf("the undamaged node answers %s with %s", o.Queries[i], answer)
		}
	}
	return o, appendLines(path, o)
}

// fillHome leaves data in the tables and the logs of every store, and returns the height of the
// last checkpoint. A restart moves the contents of the logs into tables.
func (r *run) fillHome(ctx context.Context) (checkpoint int64, err error) {
	for round := range 2 {
		err := r.start(ctx, true, schema+corruptSchema)
		if err == nil && round == 0 {
			err = r.exec(ctx, 0, corruptRows)
		}
		if err != nil {
			return 0, err
		}
		for i := 100 * round; i < 100*round+12; i++ {
			err := r.exec(ctx, 0, fmt.Sprintf("INSERT INTO events VALUES (%d); "+
				"INSERT INTO sales VALUES (-%[1]d, 3, 'late'); DELETE FROM items WHERE id = %[1]d; "+
				"UPDATE accounts SET balance = balance + 2 * id - 1 WHERE id < 2", i))
			if err != nil {
				return 0, err
			}
		}
		// Scans write the column files.
		if err := r.exec(ctx, 0, strings.Join(corruptQueries(0, 0)[:2], ";")); err != nil {
			return 0, err
		}
		wait, cancel := context.WithTimeout(ctx, time.Minute)
		st, err := r.net.WaitFor(wait, 0, func(s *api.Status) bool {
			return s.CheckpointHeight > checkpoint
		})
		if cancel(); err != nil {
			return 0, err
		}
		checkpoint = st.CheckpointHeight
		if err := r.net.Down(); err != nil {
			return 0, err
		}
	}
	return checkpoint, nil
}
