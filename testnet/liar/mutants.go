package liar

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/node/nodetest"
)

// mutantStep is the distance between the bytes that are changed.
const mutantStep = 5

// CheckMutants requires that a verifier in another language accepts the same changed proofs as Go.
// The program gets two more arguments: the genesis file, and a file with a proof on each line, in
// hexadecimal behind a letter: c for a call, a for the attested answer to TABLE t, and otherwise
// the name of the relation that a query reads. It prints 1 for each that it accepts, and 0 for the
// others. It need not evaluate SQL, nor check the approvals of a query unless rules is set.
func CheckMutants(t *testing.T, program *exec.Cmd, rules bool) {
	n := &Node{t: t}
	key, err := client.GenerateKey("caller")
	n.must(err)
	n.Honest = nodetest.StartWithTokens(t, nodetest.Signs(key.Private))
	var lines, want bytes.Buffer
	var places []string
	root := n.Honest.Root(t)
	for i, p := range n.genuineProofs(key, rules) {
		for at := -1; at < len(p.file); at += mutantStep { // -1 is the proof itself
			if at >= p.skip[0] && at < p.skip[1] {
				continue
			}
			mutant := bytes.Clone(p.file)
			if at >= 0 {
				mutant[at] ^= 1 << (at % 8)
			}
			err := p.verify(mutant, root)
			if at < 0 {
				n.must(err)
			}
			fmt.Fprintf(&lines, "%c%x\n", p.kind, mutant)
			want.WriteByte(map[bool]byte{true: '1', false: '0'}[err == nil])
			places = append(places, fmt.Sprintf("proof %d, byte %d of %d: Go says %v", i, at,
				len(p.file), err))
		}
	}
	file := filepath.Join(t.TempDir(), "mutants")
	n.must(os.WriteFile(file, lines.Bytes(), 0o644))
	program.Args, program.Stderr = append(program.Args, n.Honest.GenesisFile(), file), os.Stderr
	got, err := program.Output()
	if err != nil || len(got) != want.Len() {
		t.Fatalf("%d verdicts for %d proofs: %v", len(got), want.Len(), err)
	}
	for i, verdict := range want.Bytes() {
		if got[i] != verdict {
			t.Errorf("%s, but the program says %c", places[i], got[i])
		}
	}
	t.Logf("%d proofs", len(got))
}

type genuineProof struct {
	kind byte
	file []byte
	skip [2]int // the bytes of the SQL, its versions and its plan
}

func (p *genuineProof) verify(mutant []byte, root comet.Root) (err error) {
	switch p.kind {
	case 'c':
		_, err = verify.VerifyCall(mutant, root, verify.Options{})
	case 'a':
		_, err = verify.VerifyAttested(mutant, root, verify.Options{})
	default:
		_, err = verify.Verify(mutant, root, verify.Options{})
	}
	return err
}

// genuineProofs returns the proofs of a call, of an attested answer, of a range of a view, and of a
// stream.
func (n *Node) genuineProofs(key *client.Key, rules bool) []genuineProof {
	ctx := n.t.Context()
	n.conn = n.connect("weir")
	n.Exec("CREATE STREAM s (k int, v numeric)", "CREATE TABLE t (n int)",
		"CREATE MATERIALIZED VIEW v AS SELECT k, sum(v) FROM s GROUP BY k",
		"INSERT INTO s SELECT g, g / 3.0 FROM generate_series(1, 50) g", "INSERT INTO s VALUES (7, 1e50)")
	c := n.owner()
	signer, err := c.NewSigner(ctx, key, "weir")
	n.must(err)
	outcome, err := signer.ExecOutcome(ctx, "INSERT INTO t VALUES (1) RETURNING n")
	n.must(err)
	call, err := c.ProveCall(ctx, outcome)
	n.must(err)
	attested, err := c.ProveAs(ctx, api.Attested, "TABLE t")
	n.must(err)
	proofs := []genuineProof{{kind: 'c', file: call}, {kind: 'a', file: attested}}
	for i, query := range []string{
		"SELECT * FROM v WHERE k BETWEEN 6 AND 8", "SELECT * FROM s WHERE weir_offset = 50",
	} {
		file, err := c.ProveRanges(ctx, query)
		e, err := changed(file, err, nil)
		n.must(err)
		if !rules {
			e.Rules = nil
		}
		file, err = verify.Build(e)
		n.must(err)
		from := bytes.Index(file, []byte(e.SQL))
		to := from + len(e.SQL) + 12 + len(e.Plan)
		proofs = append(proofs, genuineProof{"vs"[i], file, [2]int{from, to}})
	}
	return proofs
}
