package parse

import (
	"errors"
	"strings"
	"testing"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol"
)

// TestThreePartsNameOneRelation checks that a three-part name refers to the relation in its last
// part, and never to one named like its first part.
func TestThreePartsNameOneRelation(t *testing.T) {
	for _, c := range []struct{ text, plain string }{
		{`DELETE FROM weir.public.n2 WHERE id = 1`, `DELETE FROM public.n2 WHERE id = 1`},
		{`delete from "weir" . "public"."N 2"`, `DELETE FROM public."N 2"`},
		{`INSERT INTO weir.public.n2 VALUES (1)`, `INSERT INTO public.n2 VALUES(1)`},
		{`UPDATE weir.public.n2 SET a = 1`, `UPDATE public.n2 set a = 1`},
		{`DROP TABLE weir.public.n2, weir.public.n3`, `DROP TABLE public.n2, public.n3`},
		{`SELECT weir.public.t.id FROM a, weir.public.t`, `SELECT public.t.id FROM a, public.t`},
		{`SELECT weir.public.t.* FROM weir.public.t`, `SELECT public.t.* FROM public.t`},
		{`SELECT weir.public.x FROM t`, `SELECT weir.public.x FROM t`},
		{`TABLE weir.public.t`, `TABLE public.t`},
		{`GRANT SELECT ON weir.public.t TO r`, `GRANT SELECT ON public.t TO r`},
		{`CREATE STREAM weir.public.s (a int)`, `CREATE STREAM public.s(a int)`},
		{`SELECT (SELECT FROM weir.public.t)`, `SELECT (SELECT FROM public.t)`},
	} {
		raws, err := Parse(c.text)
		if err != nil {
			t.Errorf("%s: %v", c.text, err)
			continue
		}
		if got := raws[0].Canonical; got != c.plain {
			t.Errorf("%s\n got %s\nwant %s", c.text, got, c.plain)
		}
		if len(raws[0].Text) != len(c.text) {
			t.Errorf("%s: positions moved: %q", c.text, raws[0].Text)
		}
		sent, err := ParseAs(raws[0].Text, protocol.For(1), nil)
		if err != nil || sent[0].Canonical != c.plain {
			t.Errorf("%s: sent to a network of version 1 it is %v, %v", c.text, sent, err)
		}
	}
	for text, want := range map[string]string{
		`DELETE FROM n1.public.n2`:                  `references are not implemented: "n1.public.n2"`,
		`INSERT INTO n1.public.n2 VALUES (1)`:       `references are not implemented: "n1.public.n2"`,
		`SELECT * FROM a JOIN n1.b.c ON true`:       `references are not implemented: "n1.b.c"`,
		`WITH q AS (SELECT FROM n1.b.c) TABLE q`:    `references are not implemented: "n1.b.c"`,
		`COPY n1.b.c FROM STDIN`:                    `references are not implemented: "n1.b.c"`,
		`CREATE INDEX ON n1.b.c (a)`:                `references are not implemented: "n1.b.c"`,
		`DROP TABLE n1.public.n2`:                   `references are not implemented: "n1.public.n2"`,
		`DELETE FROM weir.n1.public.n2`:             `improper qualified name`,
		`DELETE FROM public.n2.*`:                   `improper qualified name`,
		`DELETE FROM public.n2[1]`:                  `improper qualified name`,
		`SELECT 1; DELETE FROM n1.public.n2; TABLE`: `references are not implemented`,
	} {
		_, err := Parse(text)
		var e *Error
		if !errors.As(err, &e) || !strings.Contains(e.Message, want) || e.Position == 0 {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// TestOnlyTheOwnDatabaseQualifiesAName runs each statement in the shared database and in a private
// one, with the name of each.
func TestOnlyTheOwnDatabaseQualifiesAName(t *testing.T) {
	for _, text := range []string{
		"TABLE DB.s.t", "DROP TABLE DB.s.t", "COMMENT ON TABLE DB.s.t IS ''",
		"COMMENT ON COLUMN DB.s.t.c IS ''", "COMMENT ON CONSTRAINT c ON DB.s.t IS ''",
		"ALTER SEQUENCE q OWNED BY DB.s.t.c", "SELECT DB.s.f(1)", "SELECT 'a'::DB.s.e",
		"CREATE TYPE DB.s.e AS ENUM ('a')", "ALTER FUNCTION DB.s.f RENAME TO g",
		"GRANT EXECUTE ON FUNCTION DB.s.f TO r", "ALTER MATERIALIZED VIEW DB.s.v RESUME",
		"ALTER STREAM DB.s.t ADVANCE WATERMARK FOR c TO now()",
		"ERASE FROM DB.s.t WHERE weir_offset BETWEEN 0 AND 1",
	} {
		for _, in := range []string{"", "ab"} {
			for name, own := range map[string]bool{Database: in == "", "ab": in == "ab"} {
				text := strings.Replace(text, "DB", name, 1)
				_, err := ParseAs(text, protocol.Rules{}.In(in), nil)
				if own && err != nil || !own && !isCrossDatabase(err) {
					t.Errorf("in %q, %s: %v", in, text, err)
				}
				if _, err := Classify(text); err != nil {
					t.Errorf("%s is not classified: %v", text, err)
				}
			}
		}
	}
	// Here the first part is a schema.
	for _, text := range []string{
		"SELECT ab.t.c, weir.t.c FROM ab.t, weir.t", "COMMENT ON COLUMN ab.t.c IS ''",
		"COMMENT ON COLUMN weir.t.c IS ''", "ALTER SEQUENCE q OWNED BY ab.t.c", "SET a.b.c = 1",
	} {
		raws, err := ParseAs(text, protocol.Rules{}.In("ab"), nil)
		if err != nil || raws[0].Text != text {
			t.Errorf("%s: %v, %v", text, raws, err)
		}
	}
	if _, err := ParseAs("COMMENT ON TABLE ab.s.t IS ''", protocol.For(4), nil); err != nil {
		t.Errorf("version 4 has changed: %v", err)
	}
}

// TestEscapedV checks that \v in an escape string is the letter v, as in PostgreSQL 15.
func TestEscapedV(t *testing.T) {
	for text, want := range map[string]string{
		`SELECT E'a\vb'`:              `SELECT 'avb'`,
		`SELECT e'\\v\v\'\v', '\v'`:   `SELECT '\vv''v', '\v'`,
		`SELECT E'\v'::text, E'\x0b'`: "SELECT 'v'::text, '\v'",
	} {
		raws, err := Parse(text)
		if err != nil || raws[0].Canonical != want || len(raws[0].Text) > len(text) {
			t.Errorf("%s: %+v, %v", text, raws, err)
		}
	}
}

// TestVersion1ReadsAsTheGrammar checks that protocol version 1 still parses statements exactly as
// the unmodified grammar does.
func TestVersion1ReadsAsTheGrammar(t *testing.T) {
	raws, err := ParseAs(`DELETE FROM n1.public.n2 WHERE a = E'\v'`, protocol.For(1), nil)
	if err != nil {
		t.Fatal(err)
	}
	d, ok := raws[0].Tree.(*ast.DeleteStmt)
	if !ok || d.Relation.RelName != "n1" || d.Relation.SchemaName != "" {
		t.Errorf("read as %v", raws[0].Tree)
	}
	if want := "DELETE FROM n1.public.n2 WHERE a = '\v'"; raws[0].Canonical != want {
		t.Errorf("canonical %q", raws[0].Canonical)
	}
}
