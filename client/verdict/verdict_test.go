package verdict

import (
	"encoding/hex"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/ledger/wire"
)

// vectors is the format of the specification's golden files.
type vectors struct {
	Header      struct{ Set string }
	Evidence    []struct{ File, Root string }
	Consistency struct{ File, Root, Claim string }
}

func golden(t *testing.T) (v vectors) {
	t.Helper()
	text, err := os.ReadFile("../../docs/spec/vectors/evidence.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &v); err != nil || len(v.Evidence) == 0 {
		t.Fatal(err)
	}
	return v
}

// root returns the trust root that a golden file names.
func (v *vectors) root(t *testing.T, text string) comet.Root {
	t.Helper()
	return comet.Root{Genesis: &comet.Genesis{
		Hash:    comet.Hash(unhex(t, strings.TrimPrefix(text, "genesis "))),
		ChainID: "weir-test", InitialHeight: 1,
		Set: comet.DecodeSet(wire.NewReader(unhex(t, v.Header.Set))),
	}}
}

// All golden proof files can be rendered. Those whose SQL text matches their plan verify
// completely, and only under their own trust root.
func TestGoldenEvidence(t *testing.T) {
	v := golden(t)
	verified, through := 0, 0
	for _, e := range v.Evidence {
		file, root := unhex(t, e.File), v.root(t, e.Root)
		rep, err := verify.Verify(file, root, verify.Options{})
		if err != nil {
			t.Fatal(err)
		}
		got := render(rep)
		if got.SQL != "SELECT * FROM totals" || got.Answer.Height != 100 ||
			len(got.Answer.Rows) != len(rep.Answer.Rows) || got.ReliedOn == nil ||
			slices.Contains(got.ReliedOn, "") {
			t.Errorf("rendered as %+v", got)
		}
		if len(got.Through) != len(rep.Indexes) ||
			len(rep.Indexes) > 0 && got.Through[0] != "i1041: CREATE INDEX" {
			t.Errorf("%d indexes, told as %q", len(rep.Indexes), got.Through)
		}
		if n := len(got.Signers); (n == 0) != (root.Hash == rep.HeaderHash) || n > got.Validators {
			t.Errorf("%d of %d validators signed", n, got.Validators)
		}
		through += len(rep.Indexes)
		full, err := VerifyWithRoot(file, root, verify.Options{})
		if err == nil {
			verified++
			if !slices.EqualFunc(full.Answer.Rows, got.Answer.Rows, sameRow) {
				t.Errorf("verified as %+v, rendered as %+v", full, got)
			}
		} else if refusal.CodeOf(err) != refusal.SQL {
			// most vectors have a text that differs from their plan
			t.Error(err)
		}
	}
	if through == 0 || verified == 0 {
		t.Errorf("%d indexes are read through, %d files have the plan of their text", through, verified)
	}
	header := strings.Repeat("ab", comet.HashSize)
	for _, o := range []Options{{}, {Header: "7:" + header}, {Genesis: []byte("{}")}} {
		if got, err := Verify(unhex(t, v.Evidence[0].File), o); err == nil {
			t.Errorf("under %+v: %+v", o, got)
		}
	}
}

func sameRow(a, b []*string) bool {
	return slices.EqualFunc(a, b, func(x, y *string) bool {
		return x == y || x != nil && y != nil && *x == *y
	})
}

// The golden consistency file is rendered as statements about the stream, without an answer.
func TestGoldenConsistency(t *testing.T) {
	v := golden(t)
	c := v.Consistency
	got, err := VerifyWithRoot(unhex(t, c.File), v.root(t, c.Root), verify.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if strings.Join(got.Consistency, "\n") != strings.TrimSpace(c.Claim) || got.SQL != "" ||
		len(got.Answer.Rows) != 0 || got.ReliedOn == nil || slices.Contains(got.ReliedOn, "") {
		t.Errorf("%+v, want the claim %q", got, c.Claim)
	}
}

func unhex(t *testing.T, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(s)
	if err != nil {
		t.Fatal(err)
	}
	return b
}
