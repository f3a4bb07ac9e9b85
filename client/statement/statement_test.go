package statement

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"weir/client/api"
)

var request = Request{"j", "bills", "month", "2027-01-01", []string{"eur"}, []string{`pa"yer`}}

func answer(line string) [][]*string {
	var rows [][]*string
	for _, r := range [][2]string{
		{"0", line},
		{"2", `{"eur":12345678901234567890.10}`},
		{"3", `{"kind":"view","name":"due","approvers":["a"],"definition":"SELECT '</pre>'\r\nFROM t"}`},
		{"4", `{"closed_at":"2027-02-05 00:00:00+00","height":7,"rules":"ab","incomplete":true}`},
	} {
		rows = append(rows, []*string{&r[0], &r[1]})
	}
	return rows
}

const hostile = `{"<b>":"</script><img src=x>\u202e\r\n","eur":0.10,"none":null}`

func page(t testing.TB) []byte {
	s, err := Parse(request, Origin{Role: "<i>"}, answer(hostile))
	if err != nil {
		t.Fatal(err)
	}
	return s.Page([]byte("proof"))
}

func TestPageShowsTextAsTextAndNumbersExactly(t *testing.T) {
	p := page(t)
	for _, want := range []string{
		`&lt;img src=x&gt;\u202e\u000d\u000a`, ">0.10<", ">12345678901234567890.10\n", IncompleteText,
	} {
		if !bytes.Contains(p, []byte(want)) {
			t.Errorf("the page lacks %s", want)
		}
	}
	for _, markup := range []string{"<b>", "<i>", "<img", "\r", "'</pre>"} {
		if bytes.Contains(p, []byte(markup)) {
			t.Errorf("the page has %q", markup)
		}
	}
}

// Files that were issued are verified by making them again.
func TestFormat1IsFrozen(t *testing.T) {
	const want = "89aa8c13f426c5b81e48cb623ef6148fba176b4bd254d991a9ba47629614467b"
	if got := fmt.Sprintf("%x", sha256.Sum256(append(page(t), request.SQL()...))); got != want {
		t.Errorf("the page and the query have the hash %s: a change needs another format", got)
	}
}

func TestPageAsMailedHasItsProof(t *testing.T) {
	mailed := append([]byte("\ufeff"), bytes.ReplaceAll(page(t), []byte("\n"), []byte("\r\n"))...)
	r, proof, err := Unwrap(Normalise(mailed))
	if !Is(mailed) || !bytes.Equal(Normalise(mailed), page(t)) || err != nil ||
		string(proof) != "proof" || !reflect.DeepEqual(r, request) {
		t.Errorf("%v, %q, %v", r, proof, err)
	}
}

func TestClosingViewOfVersion4HasNoStatements(t *testing.T) {
	err := new(Request).Resolve("j.bills", func(string) (*api.Relation, error) {
		return &api.Relation{Columns: []api.RelationColumn{{Name: "month"}, {Name: "closed_at"}}}, nil
	})
	if !strings.Contains(fmt.Sprint(err), "call create_closing_view for it again") {
		t.Error(err)
	}
}

func FuzzStatement(f *testing.F) {
	f.Add(page(f), hostile)
	f.Fuzz(func(t *testing.T, file []byte, line string) {
		r, proof, _ := Unwrap(file)
		s, err := Parse(r, Origin{}, answer(line))
		if err != nil {
			return
		}
		if _, again, err := Unwrap(s.Page(proof)); err != nil || !bytes.Equal(again, proof) {
			t.Errorf("the page does not have its proof: %v", err)
		}
	})
}
