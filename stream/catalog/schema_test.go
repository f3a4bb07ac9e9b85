package catalog

import (
	"bytes"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/value"
)

func tableIn(schema uint32, name string) *Relation {
	return &Relation{
		Schema: schema, Name: name, Kind: Table, Storage: 1 << 32, Key: []int{0},
		Columns: []Column{{Name: "id", Type: value.Of(value.Int4), NotNull: true}},
	}
}

// TestMaxSchemas checks that a network can have up to MaxSchemas schemas in addition to public.
func TestMaxSchemas(t *testing.T) {
	c := New()
	for i := range MaxSchemas {
		if err := c.CreateSchema(&Schema{Name: fmt.Sprintf("s%d", i)}); err != nil {
			t.Fatalf("schema %d: %v", i+1, err)
		}
	}
	err := c.CreateSchema(&Schema{Name: "more"})
	if e, ok := err.(*Error); !ok || e.SQLState != "54000" {
		t.Errorf("schema %d: %v", MaxSchemas+1, err)
	}
	id, _ := c.SchemaNamed("s0")
	c.DropSchema(id)
	if err := c.CreateSchema(&Schema{Name: "more"}); err != nil {
		t.Error(err)
	}
}

// TestNamesOfSchemas checks that two schemas can contain the same name, that derived objects are in
// the schema of their relation, and that all of this survives a round trip through the leaves.
func TestNamesOfSchemas(t *testing.T) {
	c := New()
	s := &Schema{Name: "alpha", Owner: "a"}
	if err := c.CreateSchema(s); err != nil {
		t.Fatal(err)
	}
	var all []*Relation
	for _, schema := range []uint32{Public, s.ID} {
		r := tableIn(schema, "t")
		r.Versioned = true
		made, err := c.Create(r)
		if err != nil {
			t.Fatal(err)
		}
		if h := c.HistoryOf(r); h == nil || h.Schema != schema {
			t.Errorf("history %+v of a table of schema %d", h, schema)
		}
		for _, r := range made {
			r.Storage = 1<<32 + uint64(r.ID)
			back, err := DecodeDefinition(AppendDefinition(nil, r))
			if err != nil || back.Schema != schema {
				t.Fatalf("%+v %v", back, err)
			}
			all = append(all, back)
		}
	}
	if _, err := c.Create(tableIn(s.ID, "t")); err == nil {
		t.Error("a schema has two relations of one name")
	}
	f := &Function{Schema: s.ID, Name: "f", Result: value.Of(value.Int4), Body: []byte{1}}
	c.CreateFunction(f)
	g, err := DecodeFunction(AppendFunction(nil, f))
	if err != nil || g.Schema != s.ID {
		t.Fatalf("%+v %v", g, err)
	}
	back, err := DecodeSchema(AppendSchema(nil, s))
	if err != nil || *back != *s {
		t.Fatalf("%+v %v", back, err)
	}
	again, err := LoadSchemas([]*Schema{back}, all, []*Function{g}, nil, c.NextID())
	if err != nil || again.Along([]string{"alpha"}).Lookup("t_history").Schema != s.ID ||
		again.Lookup("t").Schema != Public || len(again.Functions("f")) != 0 {
		t.Error("the catalog does not come back from its leaves: ", err)
	}
	if _, err := LoadSchemas(nil, all, nil, nil, c.NextID()); err == nil {
		t.Error("a relation may be in a schema that does not exist")
	}
}

// TestPaths checks that a name resolves in the first schema of the search path that contains it,
// and to no relation if that object is an index. The name must be reported as missing in every
// earlier schema.
func TestPaths(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := New()
		schemas := []string{PublicName, "a", "b", "c"}
		for _, s := range schemas[1:] {
			_ = c.CreateSchema(&Schema{Name: s})
		}
		has := map[string]string{} // maps a schema to the kind of its object named x
		for _, s := range schemas {
			id, _ := c.SchemaNamed(s)
			switch has[s] = rapid.SampledFrom([]string{"", "table", "index"}).Draw(t, s); has[s] {
			case "table":
				_, _ = c.Create(tableIn(id, "x"))
			case "index":
				r := tableIn(id, "of")
				_, _ = c.Create(r)
				if err := c.CreateIndex(&Index{Name: "x", Of: r.ID, Columns: []IndexColumn{{}}}); err != nil {
					t.Fatal(err)
				}
			}
		}
		path := rapid.SliceOfN(rapid.SampledFrom(append(schemas, "nowhere")), 0, 5).Draw(t, "path")
		var missing []Name
		got := c.Along(path).Noting(func(n Name) { missing = append(missing, n) }).Lookup("x")
		var want *Relation
		var lack []Name
		for _, s := range path {
			id, known := c.SchemaNamed(s)
			if !known {
				continue
			}
			if has[s] != "" {
				want = c.Named(Name{id, "x"})
				break
			}
			lack = append(lack, Name{id, "x"})
		}
		if got != want || fmt.Sprint(missing) != fmt.Sprint(lack) {
			t.Fatalf("along %v: %v, missing %v; want %v, missing %v", path, got, missing, want, lack)
		}
	})
}

func TestDotted(t *testing.T) {
	for text, want := range map[string]string{
		`t`: `["t"]`, `Public."My ""t"""`: `["public" "My \"t\""]`, ` a.b.c `: `["a" "b" "c"]`,
		`a.`: `[]`, `"a`: `[]`, `a b`: `[]`, ``: `[]`,
	} {
		if got := fmt.Sprintf("%q", Dotted(text)); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
	for text, want := range map[string]string{
		`"$user", public`: `["$user" "public"]`, `A,"B, c"`: `["a" "B, c"]`, `""`: `[""]`,
		`a b`: `[]`, `a,`: `[]`,
	} {
		if got := fmt.Sprintf("%q", Listed(text)); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func FuzzSchema(f *testing.F) {
	f.Add(AppendSchema(nil, &Schema{ID: 1024, Name: "alpha", Owner: "a"}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if s, err := DecodeSchema(b); err == nil && !bytes.Equal(AppendSchema(nil, s), b) {
			t.Fatal("another encoding of the same schema was accepted")
		}
	})
}
