package load_test

import (
	"fmt"
	"testing"
)

func TestMissingColumnDoesNotLoseItsDefault(t *testing.T) {
	p := newFixture(t)
	p.job.Writer.Relation = "t"
	p.exec("CREATE TABLE t (id int PRIMARY KEY, s text DEFAULT 'new', n int DEFAULT NULL, " +
		"g int GENERATED ALWAYS AS (id) STORED)")
	for _, c := range []struct{ name, text, ignore, want string }{
		{"a.csv", "id\n1", "", "its default"},
		{"b.ndjson", `{"id":2}`, "", "its default"},
		{"c.ndjson", `{"id":3,"s":null}`, "", "<nil>"},
		{"d.csv", "id\n4", "s", "<nil>"},
	} {
		p.write(c.name, c.text+"\n")
		p.job.File.Ignore = []string{c.ignore}
		_, err := p.job.Run(t.Context(), c.name)
		expect(t, fmt.Sprint(err), c.want)
	}
	p.rows("SELECT sum(id) FROM t", "7")
}

func TestGeneratedValueIsNotReplacedSilently(t *testing.T) {
	p := newFixture(t)
	const columns = " (n int, g numeric(4,2) GENERATED ALWAYS AS (n / 3.0) STORED);"
	p.exec("CREATE STREAM s" + columns + "CREATE TABLE t" + columns)
	for _, c := range []struct{ relation, name, text, ignore, want string }{
		{"s", "a.csv", "n,g\n1,0.33\n2,", "", "<nil>"},
		{"s", "b.ndjson", `{"n":3,"g":5}`, "", `does not give "5.00"`},
		{"s", "c.csv", "n,g\n3,5", "g", "<nil>"},
		{"t", "d.csv", "n,g\n3,5", "", "the values of g are not loaded"},
	} {
		p.write(c.name, c.text+"\n")
		p.job.Writer.Relation, p.job.File.Ignore = c.relation, []string{c.ignore}
		_, err := p.job.Run(t.Context(), c.name)
		expect(t, fmt.Sprint(err, &p.out), c.want)
	}
	p.rows("SELECT sum(g)::text FROM s", "2.00")
}
