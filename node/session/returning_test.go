package session

import (
	"errors"
	"reflect"
	"testing"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/value"
)

type redescribed struct {
	pgwire.RowWriter
	columns []pgwire.Column
}

func (r *redescribed) Redescribe(columns []pgwire.Column) bool {
	r.columns = columns
	return true
}

func TestCommittedWriteSurvivesConcurrentAlter(t *testing.T) {
	int4, int8, text := value.Of(value.Int4), value.Of(value.Int8), value.Of(value.Text)
	described := []pgwire.Column{{Name: "old", Type: value.Of(value.UUID)}, {Name: "n", Type: int4}}
	row := []value.Datum{value.NewInt(value.Int8, 1), value.NewText("x")}
	done := &Outcome{
		Returned: [][][]value.Datum{{row}},
		Columns:  [][]tx.Column{{{Name: "n", Type: int8}, {Name: "note", Type: text}}},
	}

	out := &redescribed{}
	rows, err := done.returned(0, described, out)
	if !reflect.DeepEqual(rows[0], row) || err != nil || out.columns[1].Name != "note" {
		t.Errorf("before the description: %v as %v, %v", rows, out.columns, err)
	}
	rows, err = done.returned(0, described[1:], nil)
	if err != nil || !reflect.DeepEqual(rows[0], []value.Datum{value.NewInt(value.Int4, 1)}) {
		t.Errorf("after the description: %v, %v", rows, err)
	}
	for _, lost := range [][]pgwire.Column{described, {{Name: "note", Type: int4}}} {
		if rows, err = done.returned(0, lost, nil); !errors.Is(err, errColumnsChanged) {
			t.Errorf("as %v: %v, %v", lost, rows, err)
		}
	}
}
