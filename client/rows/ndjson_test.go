package rows

import (
	"strings"
	"testing"

	"weir/client/api"
	"weir/client/detect"
)

func TestIgnoredMemberIsNotLoaded(t *testing.T) {
	schema, err := NewSchema(&api.Relation{Columns: []api.RelationColumn{{Name: "s", Type: "text"}}})
	if err != nil {
		t.Fatal(err)
	}
	in, cols := strings.NewReader(`{"s":"secret"}`), schema.NewColumns(1)
	err = NewJSON(in, schema, detect.NewParser(detect.Options{}), []string{"s"}, false).Next(cols)
	if err != nil || !cols[0].IsNull(0) {
		t.Errorf("loaded %q, %v", cols[0].Bytes, err)
	}
}
