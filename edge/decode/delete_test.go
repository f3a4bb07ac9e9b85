package decode_test

import (
	"testing"

	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/settings"
)

// A record with a null value deletes the row that its message key identifies.
func TestTombstone(t *testing.T) {
	const one, two = "id bigint, name text not null", "shop text, id bigint, pieces integer"
	for _, c := range []struct {
		rule, columns string
		key           []int
		message, want string
	}{
		{"json", one, []int{0}, "12", "12|null"},
		{"json", one, []int{0}, `"12"`, "12|null"},
		{"json", one, []int{0}, ` {"id": 12}`, "12|null"},
		{"json", one, []int{0}, "x", `! column id: invalid input syntax for type bigint: "x"`},
		{"json", one, []int{0}, "", `! column id: invalid input syntax for type bigint: ""`},
		{
			"json", one, nil, "12",
			"! a null value means a deletion, but the table has no primary key",
		},
		{"json", two, []int{0, 1}, `{"id":1,"shop":"a"}`, "a|1|null"},
		{
			"json", two,
			[]int{0, 1},
			`{"id":1}`,
			`! column shop: the key "{\"id\":1}" has no value for this column of the primary key`,
		},
		{
			"csv columns=shop,id,pieces", two, []int{0, 1}, "a,1", "! the primary key has 2 columns: " +
				"the key of a message that deletes a row must be a JSON object that names them",
		},
		{"json key=shop", two, []int{0}, "a", "a|null|null"},
		{"json key=shop partition=id", two, []int{0, 1}, "a", "a|3|null"},
	} {
		r, err := frame.Parse(c.rule)
		if err != nil {
			t.Fatal(err)
		}
		to := schema(t, c.columns)
		to.Relation.Kind, to.Relation.Key = "table", c.key
		s, err := decode.New(r, &settings.Source{Name: "s1"}, "3", to)
		if err != nil {
			t.Fatal(err)
		}
		got := row(t, s, record.Record{Next: 1, Key: []byte(c.message)}, len(to.Types))
		if got != c.want {
			t.Errorf("%s, %q: %s, want %s", c.columns, c.message, got, c.want)
		}
	}
}
