package session

import (
	"context"
	"strings"
	"testing"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/value"
)

// parts is a BulkSender that records the staged parts. It supports one part at a time.
type parts []tx.Part

func (s *parts) Stage(_ context.Context, _ string, p *tx.Part, _ int64) (tx.OpResult, error) {
	*s = append(*s, *p)
	return tx.OpResult{Height: 1}, nil
}

func (*parts) HasOtherWriters() bool                             { return false }
func (*parts) NewLoadID() uint64                                 { return 1 }
func (*parts) AwaitRebuild(context.Context, uint32, bool, int64) {}

func (s *parts) AwaitLoad(context.Context, uint64, int64) (rows int64, _ error) {
	for _, p := range *s {
		rows += int64(p.Rows)
	}
	return rows, nil
}

// TestPartsUnpackWithinLimit checks that rows which fit in one transaction when compressed are
// still split by their uncompressed size.
func TestPartsUnpackWithinLimit(t *testing.T) {
	lim, text := tx.DefaultLimits(), value.Of(value.Text)
	lim.RawPayload = 40_000
	col := value.NewVec(text, 100)
	for range 100 {
		col.AppendBytes([]byte(strings.Repeat("x", 1000)))
	}
	var sent parts
	target := &bulkTarget{
		Def: new(catalog.Relation), types: []value.Type{text}, payloadIndex: []int{0}, sequential: true,
	}
	l := newBulkLoad(t.Context(), &sent, "r", target, 0, lim, nil)
	if err := l.send([]*value.Vec{col}, make([]int32, 100)); err != nil {
		t.Fatal(err)
	}
	if err := l.finish(); err != nil || len(sent) != 4 {
		t.Fatalf("%d parts, %v", len(sent), err)
	}
	for _, p := range sent {
		if p.Rows != 25 || p.Raw < 25_000 || p.Raw > lim.RawPayload || len(p.Payload) > 100 {
			t.Errorf("%d rows in %d bytes, %d unpacked", p.Rows, len(p.Payload), p.Raw)
		}
	}
}
