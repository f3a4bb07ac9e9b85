package witness

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	cosignature "github.com/transparency-dev/formats/note"
	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"weir/client/verify/comet"
)

var origin = Origin{"chain", 10}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// keyPair derives a key from its name.
func keyPair(name string) (private, public string) {
	private, public, _ = note.GenerateKey(strings.NewReader(fmt.Sprintf("%-32s", name)), name)
	return private, public
}

func logLine(name string) string {
	_, public := keyPair(name)
	return "log " + public + "\n"
}

func witnessLine(name, key string) string {
	_, public := keyPair(key)
	return fmt.Sprintf("witness %s %s http://127.0.0.1:1\n", name,
		must(cosignature.VKeyToCosignatureV1(public)))
}

var (
	parties    = witnessLine("a", "a") + witnessLine("b", "b") + witnessLine("c", "c")
	twoOfThree = logLine(origin.String()) + parties + "group most 2 a b c\nquorum most\n"
)

func header(height int64) *comet.Header { return &comet.Header{ChainID: "chain", Height: height} }

// prove returns the proof of the last leaf of a log with the headers of the given heights.
func prove(o Origin, heights []int64, witnesses ...string) []byte {
	var stored []tlog.Hash
	hashes := tlog.HashReaderFunc(func(indexes []int64) (out []tlog.Hash, _ error) {
		for _, i := range indexes {
			out = append(out, stored[i])
		}
		return out, nil
	})
	for i, height := range heights {
		hash := header(height).Hash()
		stored = append(stored, must(tlog.StoredHashes(int64(i), hash[:], hashes))...)
	}
	private, _ := keyPair(origin.String())
	signers := []note.Signer{must(note.NewSigner(private))}
	for _, name := range witnesses {
		private, _ := keyPair(name)
		signers = append(signers, must(cosignature.NewSignerForCosignatureV1(private)))
	}
	n := int64(len(heights))
	c := Checkpoint{Tree: tlog.Tree{N: n, Hash: must(tlog.TreeHash(n, hashes))}}
	c.Note = must(note.Sign(&note.Note{Text: o.Text(c.Tree)}, signers...))
	return must(c.Prove(n-1, hashes))
}

func TestVerify(t *testing.T) {
	p, log := must(ParsePolicy(twoOfThree)), []int64{10, 11, 12}
	if c, err := p.Verify(prove(origin, log, "a", "c"), header(12)); err != nil ||
		len(c.Cosignatures) != 2 || c.Cosignatures[1].Witness != "c" {
		t.Fatal(c, err)
	}
	for want, proof := range map[string][]byte{
		"missing are b, c": prove(origin, log, "a", "a"),
		"missing are a, c": prove(origin, log, "b", "stranger"),
		"not a checkpoint": prove(Origin{"chain", 1}, log, "a", "b"),
		"another height":   prove(origin, []int64{10, 11, 99, 12}, "a", "b"),
		"been rewritten":   prove(origin, []int64{10, 11, 99}, "a", "b"),
	} {
		if _, err := p.Verify(proof, header(12)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if _, err := p.Verify(prove(origin, log, "a", "b"), header(9)); err == nil ||
		errors.Is(err, ErrRewritten) {
		t.Errorf("a header from before the log: %v", err)
	}
}

func TestWeakPoliciesAreRefused(t *testing.T) {
	log := logLine(origin.String())
	_, plain := keyPair("a")
	for name, text := range map[string]string{
		"no log":         parties + "quorum a",
		"no quorum":      log + parties,
		"empty quorum":   log + parties + "quorum none",
		"two quorums":    twoOfThree + "quorum a",
		"two origins":    logLine("weir/chain/1") + twoOfThree,
		"foreign log":    logLine("example.org/log") + parties + "quorum a",
		"a member twice": log + parties + "group g 2 a a\nquorum g",
		"a key twice":    log + parties + witnessLine("d", "a") + "group g 2 a d\nquorum g",
		"a key in two encodings": log + parties + "witness d " + plain +
			" http://127.0.0.1:1\ngroup g 2 a d\nquorum g",
		"UTF-16": strings.Join(strings.Split(twoOfThree, ""), "\x00"),
	} {
		if _, err := ParsePolicy(text); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func TestFilesSavedOnWindows(t *testing.T) {
	p := must(ParsePolicy("\ufeff" + strings.ReplaceAll(twoOfThree, "\n", " # note\r\n")))
	proof := bytes.ReplaceAll(prove(origin, []int64{10}, "a", "b"), []byte("\n"), []byte("\r\n"))
	if _, err := p.Verify(proof, header(10)); err != nil {
		t.Error(err)
	}
}

func FuzzPolicy(f *testing.F) {
	f.Add(twoOfThree)
	unwitnessed := prove(origin, []int64{10})
	f.Fuzz(func(t *testing.T, text string) {
		if p, err := ParsePolicy(text); err == nil {
			if _, err := p.Verify(unwitnessed, header(10)); err == nil {
				t.Error("the policy needs no witness")
			}
		}
	})
}

func FuzzVerify(f *testing.F) {
	f.Add(prove(origin, []int64{10, 11, 99}, "a", "b"))
	p := must(ParsePolicy(twoOfThree))
	f.Fuzz(func(t *testing.T, proof []byte) {
		if _, err := p.Verify(proof, header(12)); err == nil {
			t.Error("a header that no witness has seen is accepted")
		}
	})
}
