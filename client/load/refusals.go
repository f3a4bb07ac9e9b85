package load

import (
	"errors"
	"fmt"
	"strings"

	"weir/client/detect"
)

// refusals combines all ambiguities of a file into one error.
type refusals []error

func (e refusals) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "nothing was sent, because %d things must be settled first:", len(e))
	for _, r := range e {
		b.WriteString("\n  " + strings.ReplaceAll(r.Error(), "\n", "\n  "))
	}
	return b.String()
}

// Unwrap exposes the individual errors to errors.As.
func (e refusals) Unwrap() []error { return e }

// maxRefusals is how often a file is reopened to find further ambiguities: once for each flag that
// can resolve one.
const maxRefusals = 7

// collectRefusals extends a refusal with those that would follow it. It repeatedly assumes the most
// likely resolution and calls open again.
func (c FileConfig) collectRefusals(err error, open func(FileConfig) error) error {
	var found refusals
	if c.OnBadRow != nil {
		c.OnBadRow = func(BadRow) error { return nil }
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
