package replication

import (
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/value"
)

// sink is a peer that counts the messages sent to it.
type sink int

func (s *sink) Messages() <-chan []byte { return nil }
func (s *sink) Send([]byte) error       { *s++; return nil }
func (s *sink) Flush() error            { return nil }

func (s *sink) Encode(buf []byte, _ int) ([]byte, error) { return buf, nil }

// TestMaxChanges checks the limit on the changes of a block at n and n+1.
func TestMaxChanges(t *testing.T) {
	id := value.Of(value.Int8)
	r := &catalog.Relation{
		ID: 1, Name: "t", Key: []int{0}, Columns: []catalog.Column{{Name: "id", Type: id}},
	}
	s := &relationInfo{Relation: r, schema: "public", columns: []int{0}, key: []bool{true}}
	rows := batch.FromRows([]value.Type{id}, [][]value.Datum{{value.NewInt8(1)}}, nil)
	out := new(sink)
	s.text = &textEncoder{peer: out}
	x := &transaction{stream: &stream{peer: out, known: map[uint32]*relationInfo{}}, height: 5}
	x.number = firstChange + 2*(MaxChanges-1)
	insert := func(b []byte) []byte { return s.insert(b, rows, 0) }
	if err := x.change(s, insert); err != nil || *out != 2 || x.sent >= at(5, commitNumber) {
		t.Errorf("%v after %d messages, at %v", err, *out, x.sent)
	}
	if err := x.change(s, insert); err == nil || !strings.Contains(err.Error(), "8388606 changes") {
		t.Error(err)
	}
}

// TestMaxPublicationTables checks the limit on the tables of a publication at n and n+1.
func TestMaxPublicationTables(t *testing.T) {
	if err := checkTableCount(make([]uint32, MaxPublicationTables)); err != nil {
		t.Error(err)
	}
	if err := checkTableCount(make([]uint32, MaxPublicationTables+1)); err == nil {
		t.Error("one too many is taken")
	}
}

func TestLSN(t *testing.T) {
	for text, after := range map[string]int64{
		"0/0": 0, "0/1FFFFFF": 1, "0/1FFFFFE": 1, "0/1FFFFFD": 0, "0/2000000": 1, "1/FFFFFF": 256,
	} {
		l, err := parseLSN(text)
		if err != nil || l.after() != after || l.String() != text {
			t.Errorf("%s: %v after %d, %v", text, l, l.after(), err)
		}
	}
	for _, text := range []string{"", "1", "1/", "/1", "0/123456789", "FFFFFFFF/0", "x/1"} {
		if _, err := parseLSN(text); err == nil {
			t.Errorf("%q is taken", text)
		}
	}
}

// FuzzCommand parses arbitrary replication commands.
func FuzzCommand(f *testing.F) {
	for _, text := range []string{
		`START_REPLICATION SLOT "a""b" LOGICAL 0/1 ("proto_version" '1', publication_names 'p,"Q"')`,
		"CREATE_REPLICATION_SLOT s LOGICAL pgoutput (SNAPSHOT 'nothing')", "IDENTIFY_SYSTEM;",
		"'", `"`, "\n",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		end := 0
		toks := commandTokens(text)
		for _, one := range toks {
			if one.Start < end || one.End <= one.Start || one.End > len(text) {
				t.Fatalf("%q: a token from %d to %d", text, one.Start, one.End)
			}
			end = one.End
		}
		_, _ = (&connection{}).command(newReader(text, toks))
		_, _, _ = status([]byte(text))
	})
}
