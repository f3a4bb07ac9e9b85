package session

import (
	"context"
	"strings"
	"testing"

	"weir/app/tx"
	"weir/stream/value"
)

// parts notes what is staged, one part at a time.
type parts []tx.Part

func (s *parts) Stage(_ context.Context, _ string, p *tx.Part, _ int64) (int64, error) {
	*s = append(*s, *p)
	return 1, nil
}

func (*parts) Shared() bool { return false }

// TestPartsUnpackWithinLimit: rows that pack into one transaction are still cut by what they unpack
// to.
func TestPartsUnpackWithinLimit(t *testing.T) {
	lim, text := tx.DefaultLimits(), value.Of(value.Text)
	lim.RawPayload = 40_000
	col := value.NewVec(text, 100)
	for range 100 {
		col.AppendBytes([]byte(strings.Repeat("x", 1000)))
	}
	var sent parts
	target := &target{types: []value.Type{text}, place: []int{0}, inTurn: true}
	l := newBulk(t.Context(), &sent, "r", target, 0, lim, nil)
	if err := l.send([]*value.Vec{col}, make([]int32, 100)); err != nil {
		t.Fatal(err)
	}
	if err := l.end(); err != nil || len(sent) != 4 {
		t.Fatalf("%d parts, %v", len(sent), err)
	}
	for _, p := range sent {
		if p.Rows != 25 || p.Raw < 25_000 || p.Raw > lim.RawPayload || len(p.Payload) > 100 {
			t.Errorf("%d rows in %d bytes, %d unpacked", p.Rows, len(p.Payload), p.Raw)
		}
	}
}
