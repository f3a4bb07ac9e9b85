package route_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/client/route"
	"weir/node/nodetest"
	"weir/stream/value"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestVectors(t *testing.T) {
	text, err := os.ReadFile("../../docs/spec/vectors/routing.json")
	must(t, err)
	var vectors []struct {
		route.Routing
		Type, Suffix string
		Keys         [][2]*string
	}
	must(t, json.Unmarshal(text, &vectors))
	for _, v := range vectors {
		columns := []api.RelationColumn{{Name: v.Column, Type: v.Type}}
		s, err := client.NewSchema(&api.Relation{Columns: columns})
		must(t, err)
		r, _, err := v.For(s)
		if must(t, err); r.Suffix(0) != v.Suffix {
			t.Errorf("%v: suffix %s, want %s", v.Routing, r.Suffix(0), v.Suffix)
		}
		for _, k := range v.Keys {
			var key value.Datum
			if k[0] != nil {
				key, _ = value.ParseExact(*k[0], s.Types[0])
			}
			part, err := r.Part(key)
			if errors.Is(err, route.ErrNoPart) != (k[1] == nil) || err == nil && v.Parts[part] != *k[1] {
				t.Errorf("%s %v goes to %s: %v", v.Type, key, v.Parts[part], err)
			}
		}
	}
}

func TestHashIsEvenAndMovesKeysOnlyToANewPart(t *testing.T) {
	names, count := strings.Fields("a b c d"), [4]int{}
	three, _ := route.Routing{Column: "k", Parts: names[:3]}.Compile(value.Of(value.Int8))
	four, _ := route.Routing{Column: "k", Parts: names}.Compile(value.Of(value.Int8))
	for k := range int64(8000) {
		before, _ := three.Part(value.NewInt8(k))
		after, _ := four.Part(value.NewInt8(k))
		if count[after]++; after != before && after != 3 || count[after] > 2150 {
			t.Fatalf("key %d moved from %d to %d; counts %v", k, before, after, count)
		}
	}
}

func TestInvalidRoutings(t *testing.T) {
	for want, r := range map[string]route.Routing{
		"twice":         {Values: map[string][]string{"a": {"1"}, "b": {"1.0"}}},
		"not one of":    {Values: map[string][]string{"x": {"1"}}},
		"invalid input": {Values: map[string][]string{"a": {"one"}}},
		"ascending":     {Bounds: []string{"10", "9"}},
		"need 2 bounds": {Bounds: []string{"1"}},
		"no default":    {Default: "a"},
	} {
		r.Column, r.Parts = "k", []string{"a", "b", "c"}
		if _, err := r.Compile(value.Of(value.Numeric)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestWriterResumesEachPartAndRefusesAnotherRouting(t *testing.T) {
	ctx := t.Context()
	key, err := client.GenerateKey("weir")
	must(t, err)
	targets := map[string]route.Target{}
	exec := func(part, sql string) {
		signer, err := targets[part].Client.NewSigner(ctx, key, "weir")
		must(t, err)
		_, err = signer.Exec(ctx, sql)
		must(t, err)
	}
	r := route.Routing{Column: "k", Parts: []string{"a", "b"}, Bounds: []string{"5"}}
	for _, name := range r.Parts {
		c, err := client.New(nodetest.Start(t, nodetest.Signs(key.Private)).URL())
		must(t, err)
		defer c.Close()
		config := client.WriterConfig{Key: key, Role: "weir", Writer: "w", Relation: "t"}
		targets[name] = route.Target{Client: c, Config: config}
		exec(name, "CREATE TABLE t (k bigint, n bigint)")
	}
	write := func(from, to int64) error {
		w, err := route.NewWriter(ctx, r, targets, "numbers")
		if must(t, err); w.Position() != from {
			t.Fatalf("position %d, want %d", w.Position(), from)
		}
		cols := w.Schema().NewColumns(0)
		for n := from; n < to; n++ {
			cols[0].AppendDatum(value.NewInt8(n % 10))
			cols[1].AppendDatum(value.NewInt8(n))
		}
		return errors.Join(w.Write(cols), w.Close())
	}
	must(t, write(0, 3))
	exec("b", "ALTER TABLE t ADD CONSTRAINT closed CHECK (n < 0)")
	if err := write(3, 52); !strings.Contains(fmt.Sprint(err), "part b") {
		t.Fatal(err)
	}
	exec("b", "ALTER TABLE t DROP CONSTRAINT closed")
	must(t, write(3, 100))
	for name, want := range map[string]string{"a": "50 50 4", "b": "50 50 9"} {
		res, err := targets[name].Client.Query(ctx,
			"SELECT concat_ws(' ', count(*), count(DISTINCT n), max(k)) FROM t")
		if must(t, err); *res.Rows[0][0] != want {
			t.Errorf("part %s has %s, want %s", name, *res.Rows[0][0], want)
		}
	}
	swapped := map[string]route.Target{"a": targets["b"], "b": targets["a"]}
	if err := route.Verify(ctx, r, swapped); !errors.Is(err, route.ErrChanged) {
		t.Errorf("with swapped networks: %v", err)
	}
	swapped["a"] = targets["a"]
	if err := route.Verify(ctx, r, swapped); !strings.Contains(fmt.Sprint(err), "same network") {
		t.Errorf("with one network twice: %v", err)
	}
	r.Bounds[0] = "6"
	if _, err := route.NewWriter(ctx, r, targets, "more"); !errors.Is(err, route.ErrChanged) {
		t.Errorf("with another bound: %v", err)
	}
}
