package sealed

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"filippo.io/age"

	"weir/stream/value"
)

// Envelopes looks up the envelopes of keys in the table sealed_keys, and omits the ones that are
// not found. An error fails the statement that needs them.
type Envelopes func(ctx context.Context, ids []KeyID) (map[KeyID][]byte, error)

// Opener decrypts cells with a set of identities. It caches the keys that it has unwrapped, and is
// safe for concurrent use.
type Opener struct {
	identities []age.Identity
	envelopes  Envelopes

	mu   sync.Mutex
	keys map[KeyID]keyResult
}

// keyResult is a key, or the reason why it is unavailable.
type keyResult struct {
	key *Key
	err error
}

// NewOpener returns an Opener that looks up its keys with envelopes.
func NewOpener(envelopes Envelopes, identities ...age.Identity) *Opener {
	return &Opener{identities: identities, envelopes: envelopes, keys: map[KeyID]keyResult{}}
}

// Failures counts the cells that could not be opened and are returned as NULL.
type Failures struct {
	Count int
	Why   error // the error of the first one
}

// Notice returns a message for the user, or "" if all cells were opened.
func (c Failures) Notice(column string) string {
	switch c.Count {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("a value of %s is shown as NULL: %v", column, c.Why)
	}
	return fmt.Sprintf("%d values of %s are shown as NULL; the first because %v", c.Count, column,
		c.Why)
}

// Open decrypts a column of cells that was read from loc, as values of the given type. A cell that
// is NULL or cannot be opened yields NULL.
func (o *Opener) Open(
	ctx context.Context, loc Location, as value.Type, cells *value.Vec,
) (*value.Vec, Failures, error) {
	out, failures := value.NewVec(as, cells.Len()), Failures{}
	err := o.each(ctx, loc, cells, func(r *reader, err error) bool {
		if err == nil && r != nil {
			err = r.appendTo(out)
		}
		if err != nil && failures.Count == 0 {
			failures.Why = err
		}
		if err != nil {
			failures.Count++
		}
		if err != nil || r == nil {
			out.AppendNull()
		}
		return true
	})
	return out, failures, err
}

// TypeOf returns the type, without its modifier, of the first cell that can be opened. ok is false
// if there is none.
func (o *Opener) TypeOf(ctx context.Context, loc Location, cells *value.Vec) (
	as value.Type, ok bool, err error,
) {
	err = o.each(ctx, loc, cells, func(r *reader, err error) bool {
		if err != nil || r == nil {
			return true
		}
		as, ok = plainType(r.one[0].Type), true
		return false
	})
	return as, ok, err
}

// each decrypts cells and calls to for each, until it returns false. to receives the reader that
// holds the value, nil for NULL, or the reason why the cell cannot be opened.
func (o *Opener) each(
	ctx context.Context, loc Location, cells *value.Vec, to func(r *reader, err error) bool,
) error {
	keys, err := o.find(ctx, cells)
	if err != nil {
		return err
	}
	r := newReader(loc)
	for i := range cells.Len() {
		if cells.IsNull(i) {
			if !to(nil, nil) {
				return nil
			}
			continue
		}
		cell := cells.Text(i)
		id, err := keyIn(cell)
		if err == nil {
			err = keys[id].err
		}
		if err == nil {
			err = r.open(keys[id].key, cell)
		}
		if !to(r, err) {
			return nil
		}
	}
	return nil
}

// find returns the keys of all cells.
func (o *Opener) find(ctx context.Context, cells *value.Vec) (map[KeyID]keyResult, error) {
	keys := map[KeyID]keyResult{}
	var missing []KeyID
	o.mu.Lock()
	for i := range cells.Len() {
		if cells.IsNull(i) {
			continue
		}
		id, err := keyIn(cells.Text(i))
		if _, seen := keys[id]; seen || err != nil {
			continue
		}
		known, ok := o.keys[id]
		if !ok {
			known.err = fmt.Errorf("its key %s is not in the table %s", id, Table)
			missing = append(missing, id)
		}
		keys[id] = known
	}
	o.mu.Unlock()
	if len(missing) == 0 {
		return keys, nil
	}
	envelopes, err := o.envelopes(ctx, missing)
	if err != nil {
		return nil, fmt.Errorf("read the keys of sealed values: %w", err)
	}
	for _, id := range missing {
		if envelope, ok := envelopes[id]; ok {
			keys[id] = o.unwrap(id, envelope)
		}
	}
	return keys, nil
}

// unwrap decrypts an envelope and caches the result, including the result that it is for other
// readers.
func (o *Opener) unwrap(id KeyID, envelope []byte) (f keyResult) {
	f.key, f.err = unwrap(id, envelope, o.identities)
	if f.err == nil || errors.Is(f.err, errForOthers) {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.keys[id] = f
	}
	return f
}
