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
