package verdict

import (
	"bytes"
	"encoding/json"
	"os"
	"reflect"
	"testing"

	"weir/client/api"
)

// attestedVector is docs/spec/vectors/attestation.json.
type attestedVector struct {
	Genesis       string
	File, Renewed api.Hex
	RenewedTrust  string `json:"renewed_trust"`
	Verdict       map[string]any
}

func readAttestedVector(t *testing.T) (v attestedVector) {
	text, err := os.ReadFile("../../docs/spec/vectors/attestation.json")
	if err == nil {
		err = json.Unmarshal(text, &v)
	}
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestAttestedVector(t *testing.T) {
	v := readAttestedVector(t)
	for name, c := range map[string]struct {
		file []byte
		Options
	}{
		"file":    {v.File, Options{Genesis: []byte(v.Genesis)}},
		"renewed": {v.Renewed, Options{Header: v.RenewedTrust}},
	} {
		proven, err := Verify(c.file, c.Options)
		if err != nil {
			t.Fatal(name, err)
		}
		var got map[string]any
		if text, err := json.Marshal(proven); err != nil || json.Unmarshal(text, &got) != nil {
			t.Fatal(name, err)
		}
		for member, want := range v.Verdict {
			if !reflect.DeepEqual(got[member], want) {
				t.Errorf("%s of %s: %v, want %v", member, name, got[member], want)
			}
		}
	}
}

func TestNoByteOfAnAttestedFileCanChange(t *testing.T) {
	v := readAttestedVector(t)
	o := Options{Genesis: []byte(v.Genesis)}
	for i := range v.File {
		forged := bytes.Clone(v.File)
		forged[i] ^= 1
		if _, err := Verify(forged, o); err == nil {
			t.Errorf("accepted with a change in byte %d", i)
		}
		if _, err := Verify(v.File[:i], o); err == nil {
			t.Errorf("accepted with only %d bytes", i)
		}
	}
}
