package rows

import (
	"errors"
	"testing"

	"weir/client/api"
)

func TestCompositeColumnIsNoConnectionFailure(t *testing.T) {
	for _, name := range []string{"record", "record[]"} {
		_, err := NewSchema(&api.Relation{Columns: []api.RelationColumn{{Name: "c", Type: name}}})
		if e, ok := errors.AsType[*api.Error](err); !ok || e.SQLState != "0A000" {
			t.Errorf("%s: %v", name, err)
		}
	}
}
