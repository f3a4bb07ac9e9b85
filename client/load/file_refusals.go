package load

import (
	"errors"
	"fmt"
	"strings"

	"weir/client/detect"
)

// refusals are all that a file leaves open.
type refusals []error

func (e refusals) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "nothing was sent, because %d things must be settled first:", len(e))
	for _, r := range e {
		b.WriteString("\n  " + strings.ReplaceAll(r.Error(), "\n", "\n  "))
	}
	return b.String()
}

// Unwrap lets errors.As find each.
func (e refusals) Unwrap() []error { return e }

// maxRefusals is how often a file is read to find what else it leaves open: one for each flag that
// settles something.
const maxRefusals = 6

// all adds to a refusal those that would follow if its likeliest answer was given: open tries.
func (c FileConfig) all(err error, open func(FileConfig) error) error {
	var found refusals
	if c.Aside != nil {
		c.Aside = func(BadRow) error { return nil }
	}
	for range maxRefusals {
		r, ok := errors.AsType[*detect.Refusal](err)
		if !ok || !c.Assume(r) {
			break
		}
		found = append(found, r)
		err = open(c)
	}
	switch {
	case found == nil:
		return err
	case err != nil:
		found = append(found, err)
	}
	if len(found) == 1 {
		return found[0]
	}
	return found
}
