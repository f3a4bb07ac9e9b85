package zstd

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"testing"
)

// vector is a frame with the hash of its content or the reason why it is invalid. The vector file
// is maintained by hand: results never change, and unusual frames are added as they are found.
type vector struct {
	Name    string `json:"name"`
	Frame   string `json:"frame"`
	SHA256  string `json:"sha256,omitempty"`
	Refused string `json:"refused,omitempty"`
}

func (v vector) frame(t testing.TB) []byte {
	b, err := hex.DecodeString(v.Frame)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func readVectors(t testing.TB) (all []vector) {
	b, err := os.ReadFile("../../docs/spec/vectors/frames.json")
	if err == nil {
		err = json.Unmarshal(b, &all)
	}
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestVectors(t *testing.T) {
	var d Decoder
	seen := map[error]bool{}
	for _, v := range readVectors(t) {
		frame := v.frame(t)
		content, err := d.Unpack(frame, MaxSize)
		if seen[err] = true; err != nil {
			if err.Error() != v.Refused {
				t.Errorf("%s: %v, want %q", v.Name, err, v.Refused)
			}
			continue
		}
		if sum := sha256.Sum256(content); hex.EncodeToString(sum[:]) != v.SHA256 {
			t.Errorf("%s: %d bytes with another hash, and no refusal", v.Name, len(content))
		}
		if _, theirs := compareDecoders(t, &d, frame); theirs != nil {
			t.Errorf("%s: the library says: %v", v.Name, theirs)
		}
		for n := range len(frame) {
			if _, err := d.Unpack(frame[:n:n], MaxSize); err == nil {
				t.Errorf("%s: its first %d bytes are taken", v.Name, n)
			}
		}
	}
	for _, err := range []error{
		nil, errMagic, errShort, errFlags, errNoSize, errTooLarge, errSize, errTrailing, errBlocks,
		errBlock, errLiterals, errWeights, errTable, errNoTable, errSequences, errStream, errOffset,
	} {
		if !seen[err] {
			t.Errorf("no vector ends with: %v", err)
		}
	}
}
