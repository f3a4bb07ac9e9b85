package api

import (
	"encoding/json"
	"reflect"
	"testing"
)

// FuzzParams checks that the parameters of an HTTP query survive being sent on.
func FuzzParams(f *testing.F) {
	f.Add([]byte(`[1.50, "a\u00e9", null, true]`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var p, again Params
		if p.UnmarshalJSON(text) != nil {
			return
		}
		encoded, err := json.Marshal(p)
		if err != nil || again.UnmarshalJSON(encoded) != nil || !reflect.DeepEqual(again, p) {
			t.Errorf("%s becomes %s, %v", text, encoded, err)
		}
	})
}
