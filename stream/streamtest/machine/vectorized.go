package machine

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/vectorized"
)

// CrossCheck evaluates a plan in a circuit and returns its rows. It returns an error if the
// vectorized executor, in memory or with spilling forced, gives other rows.
func CrossCheck(e *engine.Engine, p plan.Node, env engine.Env) (*engine.Rows, error) {
	want, err := e.Query(p, env)
	if err != nil {
		return nil, err
	}
	env = InPieces(e, env)
	for _, x := range []*vectorized.Executor{{}, Spilling(1, &TempFiles{})} {
		env.Vectorized = x
		got, err := e.Query(p, env)
		if err := Agree(want, got, err); err != nil {
			return nil, fmt.Errorf("vectorized executor with %d bytes: %w\n%s", x.QueryBytes, err,
				plan.Print(p))
		}
	}
	return want, nil
}

// Agree compares the outcome of the vectorized executor with the rows of a circuit. The executor
// may skip a row for which the circuit reports a scalar error, but must not fail otherwise.
func Agree(want, got *engine.Rows, err error) error {
	if e, ok := errors.AsType[*value.Error](err); ok && want.Fault != nil && e.SQLState != "XX000" {
		return nil
	}
	identical := func(a, b []value.Datum) bool {
		return string(row.AppendRowDatums(nil, a)) == string(row.AppendRowDatums(nil, b))
	}
	if err == nil && !slices.EqualFunc(got.Rows, want.Rows, identical) {
		return fmt.Errorf("%d rows instead of %d (%v):\n got %.600s\nwant %.600s", len(got.Rows),
			len(want.Rows), want.Fault, fmt.Sprint(got.Rows), fmt.Sprint(want.Rows))
	}
	return err
}

// Spilling returns an executor with the given memory, and three workers that take turns.
func Spilling(bytes int64, files *TempFiles) *vectorized.Executor {
	return &vectorized.Executor{Workers: 3, QueryBytes: bytes, TempFile: files.Create}
}

// TempFiles are temporary files in memory.
type TempFiles struct {
	mu            sync.Mutex
	Created, Open int
}

// Create returns a new file.
func (t *TempFiles) Create() (vectorized.File, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.Created, t.Open = t.Created+1, t.Open+1
	return &tempFile{t, map[int64][]byte{}}, nil
}

// tempFile relies on blocks being read as they were written.
type tempFile struct {
	*TempFiles
	blocks map[int64][]byte
}

func (f *tempFile) WriteAt(p []byte, offset int64) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.blocks[offset] = slices.Clone(p)
	return len(p), nil
}

func (f *tempFile) ReadAt(p []byte, offset int64) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return copy(p, f.blocks[offset]), nil
}

func (f *tempFile) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.blocks, f.Open = nil, f.Open-1
	return nil
}
