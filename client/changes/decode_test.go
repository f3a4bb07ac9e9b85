package changes

import (
	"encoding/json"
	"reflect"
	"testing"

	"weir/client/api"
)

// FuzzDecode checks that decode agrees with encoding/json on any input.
func FuzzDecode(f *testing.F) {
	for _, line := range []string{
		`{"height":9,"snapshot":true,"changes":[{"diff":1,"row":["1",null,""]}],"whole":true}`,
		`{"height":9,"changes":[{"diff":-1,"row":["a\n\"\u00e9\\"]},{"diff":1,"row":["},{"]}]}`,
		`{"height":9,"changes":[],"whole":true}`, `{"height":9,"whole":true}`, `{"height":09}`,
		`{"height":9,"columns":[{"name":"a","type":"text"}]}`, `{"error":{"message":"x"}}`,
		`{"height":9,"changes":[{"diff":1,"row":[]}]}`, `{"height":9,"changes":[{"diff":1,"row":["`,
		`{"height":99999999999999999999,"changes":[{"diff":1,"row":["` + "\xff" + `"]}]}`,
		`{"height":9,"changes":[{"diff":1,"row":["\ud83d\ude00","\ud83d","é` + "\u2028" + `"]}]}`,
		`{"height": 9,"changes":[{"diff":-0,"row":["\"]}]}`, ``, `null`,
	} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		var got, want api.Changes
		err := json.Unmarshal([]byte(line), &want)
		if e := decode([]byte(line), &got); (e == nil) != (err == nil) {
			t.Fatalf("%v, want %v", e, err)
		}
		if err == nil && !reflect.DeepEqual(got, want) {
			t.Errorf("%+v\nwant\n%+v", got, want)
		}
	})
}
