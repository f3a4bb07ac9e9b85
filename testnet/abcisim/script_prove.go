package abcisim

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"weir/app"
	"weir/app/tx"
	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/node/evidence"
	"weir/stream/engine"
	"weir/stream/sql"
	"weir/stream/value"
)

// signer is the only validator of a fake chain that consists of one header.
type signer struct {
	key   ed25519.PrivateKey
	set   comet.Set
	chain string
}

func newSigner() *signer {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	return &signer{key, comet.Set{{Key: [32]byte(key[32:]), Power: 1}}, "sim"}
}

func (s *signer) root() comet.Root {
	return comet.Root{Genesis: &comet.Genesis{ChainID: s.chain, InitialHeight: 1, Set: s.set}}
}

// sign returns a signed header that carries the app hash of snap.
func (s *signer) sign(snap *app.Snapshot) comet.SignedHeader {
	return s.signAt(snap, max(snap.TimeMicros/1e6, 1_700_000_000)+snap.Height())
}

// signAt is sign with a given time, in Unix seconds.
func (s *signer) signAt(snap *app.Snapshot, seconds int64) comet.SignedHeader {
	return s.signHeader(s.header(snap, seconds))
}

func (s *signer) header(snap *app.Snapshot, seconds int64) comet.Header {
	set, hash := s.set.Hash(), snap.AppHash()
	return comet.Header{
		VersionBlock: comet.BlockProtocol, ChainID: s.chain, Height: snap.Height() + 1,
		VersionApp:     uint64(snap.Rules().Version()),
		Time:           comet.Time{Seconds: seconds},
		ValidatorsHash: set[:], NextValidatorsHash: set[:], AppHash: hash[:],
	}
}

func (s *signer) signHeader(h comet.Header) comet.SignedHeader {
	sum := h.Hash()
	c := comet.Commit{
		Height:  h.Height,
		BlockID: comet.BlockID{Hash: sum[:], PartsTotal: 1, PartsHash: sum[:]},
		Signatures: []comet.CommitSig{
			{Flag: comet.FlagCommit, Address: s.set[0].Address(), Time: h.Time},
		},
	}
	copy(c.Signatures[0].Signature[:], ed25519.Sign(s.key, c.SignBytes(s.chain, 0)))
	return comet.SignedHeader{Header: h, Commit: c}
}

// prove returns a proof file under a header that s signs.
func (s *signer) prove(snap *app.Snapshot, query *sql.Select, text string) ([]byte, error) {
	e, err := evidence.Of(snap, query, text)
	if err != nil {
		return nil, err
	}
	e.ChainID, e.Chain.Final = s.chain, s.sign(snap)
	return verify.Build(e)
}

// Verdict proves a query, and verifies the proof under a demand.
func (x *Script) Verdict(text string, demand verify.Demand) (*verdict.Verdict, error) {
	s, snap := newSigner(), x.Snapshot()
	file, err := s.prove(snap, queryAs(x.t, snap, text, x.reading()), text)
	if err != nil {
		return nil, err
	}
	return verdict.VerifyWithRoot(file, s.root(), verify.Options{Demand: demand})
}

// rules prints what the proof of a query says about the definitions behind it.
func (x *Script) rules(d *datadriven.TestData) string {
	var demand verify.Demand
	d.MaybeScanArgs(x.t, "approved_by", &demand.ApprovedBy)
	v, err := x.Verdict(d.Input, demand)
	if err != nil {
		return err.Error()
	}
	var lines []string
	for _, r := range v.Rules.Objects {
		lines = append(lines, r.Text)
	}
	return strings.Join(append(lines, v.Rules.Summary[:len(v.Rules.Summary)-1]...), "\n")
}

// visibleRows returns the rows of a result without hidden columns.
func visibleRows(res *engine.Rows) [][]value.Datum {
	out := make([][]value.Datum, len(res.Rows))
	for i, r := range res.Rows {
		for _, v := range res.Visible {
			out[i] = append(out[i], r[v])
		}
	}
	return out
}

// unprovable reports whether err is a valid reason for not proving a result: verifiers cannot
// evaluate the query, or rows have been removed and the result's notices report that.
func unprovable(err error, notices []app.Notice) bool {
	if rej := tx.AsReject(err); rej != nil {
		return rej.SQLState == "55000" && len(notices) > 0
	}
	var e *api.Error
	return errors.As(err, &e) && e.SQLState == "0A000"
}

// prove fails the test unless a proof yields the first node's result.
func (x *Script) prove(text string, res *engine.Rows, notices []app.Notice) {
	x.t.Helper()
	snap := x.nodes[0].app.Snapshot()
	err := checkProof(snap, queryAs(x.t, snap, text, x.reading()), text, res)
	if err != nil && !unprovable(err, notices) {
		x.t.Errorf("%s: %v", text, err)
	}
}

// CheckProof returns an error if a proof of a query does not yield the node's result. proven is
// false for other statements, and for queries that fail or cannot be proven.
func CheckProof(snap *app.Snapshot, text string, o sql.Options) (proven bool, err error) {
	raws, err := sql.Parse(text)
	if err != nil || len(raws) != 1 {
		return false, nil
	}
	st, err := sql.Bind(raws[0], snap.Catalog, o)
	query, ok := st.(*sql.Select)
	if err != nil || !ok {
		return false, nil
	}
	res, err := snap.Query(query.Plan)
	if err != nil || len(res.Rows) > verify.MaxAnswer {
		return false, nil
	}
	err = checkProof(snap, query, text, res)
	// A file lacks the relations of an unused WITH query, so weir prove refuses it.
	unused := refusal.CodeOf(err) == refusal.SQL && strings.Contains(err.Error(), "42P01") &&
		strings.Contains(text, "WITH ")
	tooLarge := err != nil && strings.Contains(err.Error(), "more than the limit of")
	if unused || tooLarge || unprovable(err, nil) {
		return false, nil
	}
	return true, err
}

// checkProof builds a proof under a header that it signs itself. Verification must yield the rows
// of res in the same order.
func checkProof(snap *app.Snapshot, query *sql.Select, text string, res *engine.Rows) error {
	s := newSigner()
	file, err := s.prove(snap, query, text)
	if err != nil {
		return err
	}
	rep, err := verify.Verify(file, s.root(), verify.Options{})
	if err != nil {
		return err
	}
	if got, want := fmt.Sprint(rep.Answer.Rows), fmt.Sprint(visibleRows(res)); got != want {
		return fmt.Errorf("the proof yields %s, the node returned %s", got, want)
	}
	_, err = verdict.VerifyWithRoot(file, s.root(), verify.Options{})
	return err
}

func queryAs(t *testing.T, snap *app.Snapshot, text string, o sql.Options) *sql.Select {
	t.Helper()
	raws, err := sql.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	st, err := sql.Bind(raws[0], snap.Catalog, o)
	if err != nil {
		t.Fatal(err)
	}
	return st.(*sql.Select)
}
