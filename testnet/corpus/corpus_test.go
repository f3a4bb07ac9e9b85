package corpus

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"weir/client/verdict"
	"weir/client/verify"
	"weir/ledger/wire"
)

// A recording is one Zstandard frame of blobs, as in a proof file: the genesis file of a network,
// and then each proof file with the digest of what it proves.
type recording struct {
	genesis []byte
	proofs  []proof
}

type proof struct{ file, digest []byte }

// digest summarises the part of a verdict that does not depend on wording.
func digest(v *verdict.Verdict) []byte {
	var claim bytes.Buffer
	e := json.NewEncoder(&claim)
	_ = e.Encode([]any{v.SQL, v.SearchPath, v.Answer.Height, v.Answer.Rows, v.Errors})
	for _, c := range v.Answer.Columns {
		_ = e.Encode([]string{c.Name, c.Type})
	}
	if v.Lineage != nil {
		for _, r := range v.Lineage.Rows {
			_ = e.Encode([]any{r.Depth, r.Relation, r.Count, r.Values})
		}
	}
	sum := sha256.Sum256(claim.Bytes())
	return sum[:8]
}

func readRecording(path string) (*recording, error) {
	b, err := os.ReadFile(path)
	if err == nil {
		b, err = zstd.DecodeTo(nil, b)
	}
	if err != nil {
		return nil, err
	}
	r := wire.NewReader(b)
	blob := func() []byte { return r.Blob(verify.MaxFile, "a part of the recording") }
	rec := &recording{genesis: blob()}
	for r.Len() > 0 && r.Err() == nil {
		rec.proofs = append(rec.proofs, proof{blob(), blob()})
	}
	return rec, r.Done()
}

func (rec *recording) write(path string) error {
	b := wire.AppendBlob(nil, rec.genesis)
	for _, p := range rec.proofs {
		b = wire.AppendBlob(wire.AppendBlob(b, p.file), p.digest)
	}
	w, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	if err != nil {
		return err
	}
	return os.WriteFile(path, w.EncodeAll(b, nil), 0o644)
}

func TestReleasedProofsStillVerify(t *testing.T) {
	paths, err := filepath.Glob("testdata/*/*.zst")
	if err != nil || len(paths) == 0 {
		t.Fatal("no recordings: ", err)
	}
	for _, path := range paths {
		t.Run(path[len("testdata/"):], func(t *testing.T) {
			t.Parallel()
			rec, err := readRecording(path)
			if err != nil {
				t.Fatal(err)
			}
			root, err := verify.ParseTrust("", rec.genesis)
			if err != nil {
				t.Fatal(err)
			}
			old := filepath.Base(filepath.Dir(path)) == "0.2.0"
			for i, p := range rec.proofs {
				v, err := verdict.VerifyWithRoot(p.file, root, verify.Options{AllowAmbiguous: true})
				if err == nil && len(v.Ambiguities) > 0 {
					if _, err := verdict.VerifyWithRoot(p.file, root, verify.Options{}); err == nil {
						t.Errorf("proof %d, of %q, is ambiguous, but verifies by default", i, v.SQL)
					}
				}
				if err != nil {
					t.Errorf("proof %d, of %q: %v", i, queryOf(p.file), err)
				} else if !bytes.Equal(digest(v), p.digest) {
					t.Errorf("proof %d, of %q, gives another answer", i, v.SQL)
				} else if (old && corrected[v.SQL]) != slices.ContainsFunc(v.Ambiguities, unexpected) {
					t.Errorf("proof %d, of %q, has the warnings %q", i, v.SQL, v.Ambiguities)
				}
			}
			t.Logf("%d proofs", len(rec.proofs))
		})
	}
}

// corrected has the queries that release 0.2.0 answered wrongly. Their proofs get a warning.
var corrected = map[string]bool{
	"SELECT meter, first_value(kwh), last_value(kwh) FROM readings GROUP BY meter": true,
}

// unexpected reports whether an ambiguity is neither of the two that release 0.2.0 left open.
func unexpected(ambiguity string) bool {
	return !strings.Contains(ambiguity, "the file uses rows of clicks") &&
		!strings.Contains(ambiguity, "the type level may mean")
}

func queryOf(file []byte) string {
	if e, err := verify.Decode(file); err == nil {
		return e.SQL
	}
	return ""
}
