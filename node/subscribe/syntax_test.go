package subscribe

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/stream/sql/parse"
)

// parseSyntax classifies the statements of a text. rest is what is left for the session.
func parseSyntax(text string) (parts []part, rest string, err error) {
	toks, err := parse.Tokens(text)
	if err != nil {
		return nil, "", err
	}
	rest, err = dispatch.Split(text, toks, func(r dispatch.Reader) (bool, error) {
		p, err := (&reader{&r}).part()
		parts = append(parts, p)
		return p.Statement != nil, err
	})
	return parts, rest, err
}

// describe parses text, and renders the result for comparison.
func describe(text string) string {
	parts, rest, err := parseSyntax(text)
	if e, ok := errors.AsType[*parse.Error](err); ok {
		return strings.TrimSpace(fmt.Sprintf("%s %s @%d %s", e.SQLState, e.Message, e.Position, e.Hint))
	}
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		return fmt.Sprintf("%s %s", e.SQLState, e.Message)
	}
	var out []string
	for _, p := range parts {
		switch st := p.Statement.(type) {
		case *subscribeStmt:
			out = append(out, st.describe())
		case *declareStmt:
			out = append(out, fmt.Sprintf("declare %q hold=%v %s", st.Name, st.Hold, st.Of.describe()))
		case *fetchStmt:
			out = append(out, fmt.Sprintf("fetch %q %d %v %v", st.Name, st.Count, st.Timeout, st.Waits))
		case *closeStmt:
			out = append(out, fmt.Sprintf("close %q all=%v", st.Name, st.All))
		default:
			out = append(out, fmt.Sprintf("other ends=%v discards=%v", p.Ends, p.Discards))
		}
	}
	if rest != text && strings.TrimSpace(rest) != "" {
		out = append(out, "rest "+strings.Join(strings.Fields(rest), " "))
	}
	return strings.Join(out, "; ")
}

func (s *subscribeStmt) describe() string {
	out := "[" + strings.Join(strings.Fields(s.Query), " ") + "]"
	if s.Copy != "" {
		out += " " + strings.Join(strings.Fields(s.Copy), " ")
	}
	if s.Upsert {
		out += " upsert"
	}
	if s.UpTo >= 0 {
		out += fmt.Sprint(" to ", s.UpTo)
	}
	if s.NoSnapshot {
		out += " bare"
	}
	if s.Progress {
		out += " progress"
	}
	return out
}

func TestParse(t *testing.T) {
	checkParses(t, read)
	checkParses(t, syntaxRefused)
}

func checkParses(t *testing.T, texts map[string]string) {
	t.Helper()
	for text, want := range texts {
		if got := describe(text); got != want {
			t.Errorf("%s:\n got %s\nwant %s", text, got, want)
		}
	}
}

var read = map[string]string{
	"SUBSCRIBE v":            "[TABLE v]",
	"subscribe TO v":         "[TABLE v]",
	`SUBSCRIBE "a b"."C""d"`: `[TABLE "a b"."C""d"]`,
	"SUBSCRIBE (SELECT a, (b) FROM v WHERE c IN (1, 2)) AS OF HEIGHT 7 UP TO HEIGHT 9": "" +
		"[SELECT a, (b) FROM v WHERE c IN (1, 2) AS OF HEIGHT 7] to 9",
	"SUBSCRIBE v ENVELOPE UPSERT WITH (SNAPSHOT = false, PROGRESS)": "[TABLE v] upsert bare progress",
	"SUBSCRIBE v WITH (snapshot, progress = off)":                   "[TABLE v]",
	"SUBSCRIBE v WITH (PROGRESS on) AS OF HEIGHT 0": "" +
		"[TABLE v AS OF HEIGHT 0] progress",
	"COPY (SUBSCRIBE v AS OF HEIGHT 3) TO STDOUT WITH (FORMAT csv)": "" +
		"[TABLE v AS OF HEIGHT 3] COPY (SELECT 1 ) TO STDOUT WITH (FORMAT csv)",
	"COPY (SUBSCRIBE (SELECT 1)) TO STDOUT": "[SELECT 1] COPY (SELECT 1 ) TO STDOUT",
	"COPY (SELECT 1) TO STDOUT":             "other ends=false discards=false",
	"DECLARE c CURSOR FOR SUBSCRIBE v":      `declare "c" hold=false [TABLE v]`,
	`DECLARE "C" NO SCROLL CURSOR WITH HOLD FOR SUBSCRIBE v UP TO HEIGHT 5`: "" +
		`declare "C" hold=true [TABLE v] to 5`,
	"DECLARE c ASENSITIVE CURSOR WITHOUT HOLD FOR SUBSCRIBE v": `declare "c" hold=false [TABLE v]`,
	"FETCH c":                            `fetch "c" 1 0s false`,
	"FETCH NEXT FROM c":                  `fetch "c" 1 0s false`,
	"FETCH 100 c WITH (timeout = '1s')":  `fetch "c" 100 1s true`,
	"FETCH ALL IN c WITH (timeout 0)":    `fetch "c" 9223372036854775807 0s true`,
	"FETCH FORWARD 5 FROM c":             `fetch "c" 5 0s false`,
	"FETCH FORWARD ALL c":                `fetch "c" 9223372036854775807 0s false`,
	"FETCH forward":                      `fetch "forward" 1 0s false`,
	"FETCH next WITH (timeout='500 ms')": `fetch "next" 1 500ms true`,
	"CLOSE c":                            `close "c" all=false`,
	"CLOSE ALL":                          `close "" all=true`,
	"COMMIT; ROLLBACK TO a; END; ABORT": "" +
		"other ends=true discards=false; other ends=true discards=false; " +
		"other ends=true discards=false; other ends=true discards=false",
	"DISCARD ALL": "other ends=false discards=true",
	"BEGIN; FETCH 1 c; SELECT 1;; -- x\nCLOSE c": "" +
		`other ends=false discards=false; fetch "c" 1 0s false; ` +
		`other ends=false discards=false; close "c" all=false; rest BEGIN; ; SELECT 1;; -- x`,
	"SELECT 'SUBSCRIBE v; FETCH c'": "other ends=false discards=false",
}

var syntaxRefused = map[string]string{
	"SUBSCRIBE":                                 "42601 syntax error at end of input @10",
	"SUBSCRIBE ()":                              `42601 syntax error at or near ")" @12`,
	"SUBSCRIBE (SELECT 1":                       "42601 syntax error at end of input @20",
	"SUBSCRIBE SELECT 1":                        `42601 syntax error at or near "SELECT" @11`,
	"SUBSCRIBE v, w":                            `42601 syntax error at or near "," @12`,
	"SUBSCRIBE v AS OF HEIGHT -1":               `42601 syntax error at or near "-" @26`,
	"SUBSCRIBE v AS OF 1":                       `42601 syntax error at or near "AS" @13`,
	"SUBSCRIBE v UP TO HEIGHT 1.5":              "22023 invalid height: 1.5 @26",
	"SUBSCRIBE v AS OF HEIGHT 9 UP TO HEIGHT 8": "22023 UP TO HEIGHT is below AS OF HEIGHT @41",
	"SUBSCRIBE v WITH (speed = 3)": "" +
		`42601 unrecognized option "speed" @19 The options are SNAPSHOT and PROGRESS.`,
	"SUBSCRIBE v WITH (progress = maybe)":         `42601 syntax error at or near "maybe" @30`,
	"SUBSCRIBE v WITH ()":                         `42601 syntax error at or near ")" @19`,
	"SUBSCRIBE v WITH (progress) WITH (progress)": `42601 syntax error at or near "WITH" @29`,
	"DECLARE c CURSOR FOR SELECT 1": "" +
		"0A000 a cursor can only be declared for SUBSCRIBE @22 Run the query " +
		"directly. Its rows are sent as the client reads them.",
	"DECLARE c SCROLL CURSOR FOR SUBSCRIBE v": "0A000 BINARY and SCROLL cursors are not supported @11",
	"DECLARE c CURSOR SUBSCRIBE v":            `42601 syntax error at or near "SUBSCRIBE" @18`,
	"DECLARE c CURSOR FOR":                    "42601 syntax error at end of input @21",
	"DECLARE c SUBSCRIPTION CURSOR FOR s": "" +
		"0A000 SUBSCRIPTION CURSOR is not supported @11 Use DECLARE c CURSOR FOR SUBSCRIBE v.",
	"FETCH BACKWARD 1 FROM c":           "55000 cursor can only scan forward @7",
	"FETCH -1 FROM c":                   "55000 cursor can only scan forward @7",
	"FETCH FORWARD -1 FROM c":           "55000 cursor can only scan forward @7",
	"FETCH 99999999999999999999 c":      "22003 the count of FETCH is out of range @7",
	"FETCH":                             "42601 syntax error at end of input @6",
	"FETCH 1 c WITH (timeout = 'soon')": `22023 invalid value for parameter "timeout": "soon"`,
	"FETCH 1 c WITH (patience = '1s')": "" +
		`42601 unrecognized option "patience" @17 The option is timeout.`,
	"CLOSE":     "42601 syntax error at end of input @6",
	"CLOSE a b": `42601 syntax error at or near "b" @9`,
	"CREATE SUBSCRIPTION s FROM v": "" +
		"0A000 CREATE SUBSCRIPTION is not supported @1 A relation needs no subscription object. Follow " +
		"its changes with SUBSCRIBE v, or with DECLARE c CURSOR FOR SUBSCRIBE v.",
	"MOVE 3 FROM c":       "0A000 MOVE is not supported @1 Use FETCH.",
	"EXPLAIN SUBSCRIBE v": "0A000 EXPLAIN SUBSCRIBE is not supported @1 EXPLAIN its query.",
}

// TestCharacterPositions checks that the inner query and the other statements keep their character
// positions.
func TestCharacterPositions(t *testing.T) {
	const text = `SELECT 'ä€😀'; SUBSCRIBE /* é */ (SELECT ü FROM v) UP TO HEIGHT 5; SELECT "ß"`
	parts, rest, err := parseSyntax(text)
	if err != nil {
		t.Fatal(err)
	}
	query := parts[1].Statement.(*subscribeStmt).Query
	for _, c := range []struct{ in, word string }{
		{query, "SELECT ü"}, {query, "FROM v"}, {rest, `"ß"`},
	} {
		at := func(s string) int { return utf8.RuneCountInString(s[:strings.Index(s, c.word)]) }
		if at(c.in) != at(text) {
			t.Errorf("%q stands at %d, not at %d: %q", c.word, at(c.in), at(text), c.in)
		}
	}
}

func TestMayConcern(t *testing.T) {
	for text, want := range map[string]bool{
		"SELECT 1": false, "INSERT INTO t VALUES (1);": false, "  update t set a = 1 ; \n": false,
		"SUBSCRIBE v": true, "\n fetch c": true, "SELECT 1; CLOSE c": true, "-- x\nCLOSE c": true,
		"/* */ FETCH c": true, "": true, "Discard All": true, "fetcher": false,
	} {
		if mayConcern(text) != want {
			t.Errorf("%q: %v", text, !want)
		}
	}
}

// FuzzParse checks that no input panics, and that the text left for the session has one statement
// for each part that does not belong to this package.
func FuzzParse(f *testing.F) {
	for _, s := range []string{
		"SUBSCRIBE (SELECT * FROM v) ENVELOPE UPSERT AS OF HEIGHT 1 UP TO HEIGHT 2 WITH (PROGRESS)",
		"BEGIN; DECLARE c CURSOR WITH HOLD FOR SUBSCRIBE v; FETCH 5 FROM c WITH (timeout = '1s'); COMMIT",
		"COPY (SUBSCRIBE v) TO STDOUT WITH (FORMAT csv); CLOSE ALL; $$a;b$$ ;;", `subscribe "ä;"`,
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		parts, rest, err := parseSyntax(text)
		if err != nil {
			return
		}
		others, own := 0, false
		for _, p := range parts {
			if p.Statement == nil {
				others++
				continue
			}
			own = true
			if !mayConcern(text) {
				t.Errorf("%q is passed on", text)
			}
		}
		if !own {
			return
		}
		if utf8.RuneCountInString(rest) != utf8.RuneCountInString(text) {
			t.Errorf("%q has another length than %q", rest, text)
		}
		left, _, err := parseSyntax(rest)
		if err != nil || len(left) != others {
			t.Errorf("%q: %d statements are left in %q, not %d: %v", text, len(left), rest, others, err)
		}
	})
}
