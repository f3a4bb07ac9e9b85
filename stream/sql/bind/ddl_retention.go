package bind

import (
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/value"
)

// maxRetentionBytes bounds retention_bytes.
const maxRetentionBytes = 1 << 60

// retentionOption sets what one option of WITH or SET says; known is false for another option.
func (b *binder) retentionOption(r *catalog.Retention, d *ast.DefElem) (known bool, err error) {
	switch d.Defname {
	case "retention":
		r.Micros, err = b.retentionSpan(d)
	case "retention_bytes":
		r.Bytes, err = b.retentionBytes(d)
	default:
		return false, nil
	}
	return true, err
}

// resetRetention takes one option back.
func resetRetention(r *catalog.Retention, d *ast.DefElem) (known bool) {
	switch d.Defname {
	case "retention":
		r.Micros = 0
	case "retention_bytes":
		r.Bytes = 0
	default:
		return false
	}
	return true
}

func (b *binder) retentionSpan(d *ast.DefElem) (int64, error) {
	at := d.Location()
	text, ok := d.Arg.(*ast.String)
	if !ok {
		return 0, b.errorf(at, stateBadParameter,
			"%s must be an interval, such as '30 days'", d.Defname)
	}
	return b.spanText(at, d.Defname, text.SVal)
}

// spanText reads a positive interval of fixed length.
func (b *binder) spanText(at int, what, text string) (int64, error) {
	v, err := parseDatum(text, value.Of(value.Interval))
	if err != nil {
		return 0, b.positioned(at, err)
	}
	micros, fits := v.V.Span().Int64()
	switch {
	case v.V.Months != 0 || !fits:
		return 0, b.errorf(at, stateBadParameter,
			"%s must have a fixed length: no months and no years", what)
	case micros <= 0:
		return 0, b.errorf(at, stateBadParameter, "%s must be positive", what)
	}
	return micros, nil
}

func (b *binder) retentionBytes(d *ast.DefElem) (uint64, error) {
	var n uint64
	ok := false
	switch v := d.Arg.(type) {
	case *ast.String:
		n, ok = bytesOf(v.SVal)
	case *ast.Integer:
		n, ok = uint64(v.IVal), v.IVal > 0
	case *ast.Float:
		n, ok = bytesOf(v.FVal)
	}
	if !ok || n == 0 || n > maxRetentionBytes {
		e := b.errorf(d.Location(), stateBadParameter,
			"retention_bytes must be a size from 1 byte to %d bytes", uint64(maxRetentionBytes))
		e.Hint = "Write a number of bytes, or a whole number with kB, MB, GB or TB: '10 GB'."
		return 0, e
	}
	return n, nil
}

// bytesOf reads a whole number with one of PostgreSQL's units of memory, powers of 1024.
func bytesOf(s string) (uint64, bool) {
	s = strings.TrimSpace(s)
	digits := len(s) - len(strings.TrimLeft(s, "0123456789"))
	n, err := strconv.ParseUint(s[:digits], 10, 64)
	if err != nil {
		return 0, false
	}
	shift := 0
	switch txt.ToLower(strings.TrimSpace(s[digits:])) {
	case "", "b", "bytes":
	case "kb":
		shift = 10
	case "mb":
		shift = 20
	case "gb":
		shift = 30
	case "tb":
		shift = 40
	default:
		return 0, false
	}
	return n << shift, n<<shift>>shift == n
}

// setOptions applies SET (...) or RESET (...) to the next definition of a stream.
func (b *binder) setOptions(r *catalog.Relation, c *ast.AlterTableCmd) error {
	list, _ := c.Def.(*ast.NodeList)
	for _, n := range Items(list) {
		d, ok := n.(*ast.DefElem)
		if !ok {
			continue
		}
		known, err := b.idleOption(r, d, c.Subtype == ast.AT_ResetRelOptions)
		switch {
		case b.isBacklogOption(d):
			known, err = true, b.backlogOption(r, d, c.Subtype == ast.AT_ResetRelOptions)
		case b.isAppendOnlyOption(d):
			known, err = true, b.appendOnlyOption(r, d, c.Subtype == ast.AT_ResetRelOptions)
		case b.isMaxLagOption(r, d):
			known, err = true, b.maxLagOption(r, d, c.Subtype == ast.AT_ResetRelOptions)
		case known || r.Kind != catalog.Stream:
		case d.Defname == catalog.OptionCorrections:
			err = b.unsupported(d.Location(), "changing the option corrections is",
				"Views rely on it. Create another stream WITH (corrections = true), and copy the rows.")
		case d.Defname == catalog.OptionLineage && b.rules.Supports(feature.Lineage):
			err = b.unsupported(d.Location(), "changing the option lineage is",
				"The log has no keys for earlier rows. Create another stream WITH (lineage = true).")
		case c.Subtype == ast.AT_ResetRelOptions:
			known = resetRetention(&r.Retention, d)
		default:
			known, err = b.retentionOption(&r.Retention, d)
		}
		if err != nil {
			return err
		}
		if !known {
			return b.errorf(d.Location(), stateBadParameter, "unrecognized parameter %q", d.Defname)
		}
	}
	return nil
}
