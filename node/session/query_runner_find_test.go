package session

import (
	"context"
	"errors"
	"testing"

	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// finder is a state whose Find returns the function's result, and whose Query fails.
type finder func() *engine.Answer

var errQuery = errors.New("left to Query")

func (f finder) Find(plan.Node) (*engine.Answer, error) { return f(), nil }

func (finder) Query(plan.Node, func(int64) error) (*engine.Answer, error) { return nil, errQuery }

// Point lookups are subject to memory limits, cancellation and panic recovery like other queries.
func TestFoundAnswers(t *testing.T) {
	fields := []plan.Field{{Name: "s", Type: value.Of(value.Text)}}
	a := engine.AnswerOf(fields,
		batch.FromRows(plan.Types(fields), [][]value.Datum{{value.NewText("row")}}, nil))
	found := finder(func() *engine.Answer { return a })

	q := &Queries{Each: a.Size()}
	held, err := q.Answer(t.Context(), found, nil)
	if err != nil || held.Len() != 1 || q.MemoryInUse() != a.Size() {
		t.Fatalf("%v, holding %d bytes", err, q.MemoryInUse())
	}
	held.Free()

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := q.Answer(ended, found, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("canceled: %v", err)
	}
	if _, err := q.Answer(t.Context(), finder(func() *engine.Answer { panic(1) }), nil); err == nil {
		t.Error("a panic is no error")
	}
	_, err = q.Answer(t.Context(), finder(func() *engine.Answer { return nil }), nil)
	if !errors.Is(err, errQuery) {
		t.Errorf("not found: %v", err)
	}
	q.Each--
	_, err = q.Answer(t.Context(), found, nil)
	if e, ok := errors.AsType[*pgwire.Error](err); !ok || e.SQLState != "54000" ||
		q.MemoryInUse() != 0 {
		t.Errorf("a byte too many: %v, holding %d bytes", err, q.MemoryInUse())
	}
}
