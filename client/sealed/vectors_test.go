package sealed

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"flag"
	"os"
	"strings"
	"testing"

	"filippo.io/age"

	"weir/stream/value"
)

var rewriteVectors = flag.Bool("vectors", false, "write docs/spec/vectors/sealed.json anew")

const vectorsFile = "../../docs/spec/vectors/sealed.json"

// vectors is the format of docs/spec/vectors/sealed.json. Bytes are hexadecimal.
type vectors struct {
	Genesis  string  `json:"genesis"`
	Key      string  `json:"key"`
	KeyID    string  `json:"key_id"`
	Identity string  `json:"identity"`
	Envelope string  `json:"envelope"` // for the identity; randomised, so it differs on each run
	Legacy   []entry `json:"cells"`    // written by release 0.3.0
	Cells    []entry `json:"cells_e2"`
}

// entry is a cell. Values are in PostgreSQL's text format, with null for NULL.
type entry struct {
	Relation uint32  `json:"relation"`
	Column   uint16  `json:"column"`
	Type     string  `json:"type"`
	Value    *string `json:"value"`
	Plain    string  `json:"plain"`
	Nonce    string  `json:"nonce"`
	Cell     string  `json:"cell"`
}

// TestVectors compares the encoding with the golden file. To accept a format change, run
//
//	go test ./client/sealed -run Vectors -vectors
func TestVectors(t *testing.T) {
	old, err := os.ReadFile(vectorsFile)
	if err != nil && !*rewriteVectors {
		t.Fatal(err)
	}
	var secret [KeySize]byte
	for i := range secret {
		secret[i] = byte(i)
	}
	key := keyOf(secret)
	want := vectors{
		Genesis: hex.EncodeToString(here.Genesis[:]), Key: hex.EncodeToString(secret[:]),
		KeyID: key.id.String(),
	}
	var kept vectors
	if json.Unmarshal(old, &kept) == nil {
		want.Identity, want.Envelope, want.Legacy = kept.Identity, kept.Envelope, kept.Legacy
	}
	for _, e := range want.Legacy {
		cell, _ := hex.DecodeString(e.Cell)
		loc := Location{Genesis: here.Genesis, Relation: e.Relation, Column: e.Column}
		col, err := openOne(key, loc, cell)
		if err != nil || hex.EncodeToString(appendPlain(nil, []*value.Vec{col}, 0)) != e.Plain {
			t.Errorf("the cell %s does not open: %v", e.Cell, err)
		}
	}
	if want.Identity == "" {
		id := identity(t)
		want.Identity, want.Envelope = id.String(), hex.EncodeToString(wrap(t, key, id.Recipient()))
	}
	want.Cells = vectorCells(t, key)
	text, err := json.MarshalIndent(want, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	text = append(text, '\n')
	if *rewriteVectors {
		if err := os.WriteFile(vectorsFile, text, 0o644); err != nil {
			t.Fatal(err)
		}
	} else if !bytes.Equal(text, old) {
		t.Errorf("%s differs from what the code makes", vectorsFile)
	}
	ids, err := age.ParseIdentities(strings.NewReader(want.Identity))
	if err != nil {
		t.Fatal(err)
	}
	envelope, err := hex.DecodeString(want.Envelope)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := unwrap(key.id, envelope, ids); err != nil || got.secret != secret {
		t.Errorf("the envelope does not open: %v", err)
	}
}

// vectorCells seals a value of each kind of type.
func vectorCells(t *testing.T, key *Key) (list []entry) {
	money := value.Type{Kind: value.Numeric, Precision: 12, Scale: 2}
	texts := value.ArrayOf(value.Of(value.Text))
	for i, c := range []struct {
		t    value.Type
		text string
	}{
		{money, "12.50"},
		{money, ""},
		{value.Of(value.Text), "sixteen bytes"},
		{texts, "{a,NULL}"},
		{value.Of(value.Bool), "t"},
		{value.Of(value.Timestamp), "2026-01-01 00:00:00"},
	} {
		d, e := value.NullDatum, entry{Relation: here.Relation, Column: uint16(i), Type: c.t.String()}
		if c.text != "" {
			var bad *value.Error
			if d, bad = value.Parse(c.text, c.t); bad != nil {
				t.Fatal(bad)
			}
			e.Value = &c.text
		}
		place, nonce := here, bytes.Repeat([]byte{byte(i)}, nonceSize)
		place.Column = uint16(i)
		col := value.FromDatums(c.t, d)
		cells, err := key.seal(place, col, nonce)
		if err != nil {
			t.Fatal(err)
		}
		e.Plain = hex.EncodeToString(appendPlain(nil, []*value.Vec{col}, 0))
		e.Nonce, e.Cell = hex.EncodeToString(nonce), hex.EncodeToString(cells.Text(0))
		list = append(list, e)
	}
	return list
}
