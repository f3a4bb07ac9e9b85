package bind

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// serials maps the serial pseudo-types to their integer types.
var serials = map[string]string{
	"serial": "int4", "serial4": "int4", "bigserial": "int8", "serial8": "int8",
	"smallserial": "int2", "serial2": "int2",
}

// serialType returns the integer type of a serial pseudo-type. ok is false for any other type.
func serialType(t *ast.TypeName) (plain *ast.TypeName, ok bool) {
	name, ok := serials[LastPart(t.Names)]
	if !ok || len(t.Names.Items) != 1 || HasItems(t.ArrayBounds) {
		return t, false
	}
	out := *t
	out.Names = ast.NewNodeList(ast.NewString(name))
	return &out, true
}

// checkNoSequence rejects a default for a column that already gets a new sequence in this
// statement.
func (b *binder) checkNoSequence(r *catalog.Relation, column, at int) error {
	c := r.Columns[column]
	for _, n := range b.newSequences {
		switch {
		case n.Of != r || n.Column != column:
		case c.Identity != catalog.NoIdentity:
			return b.errorf(at, stateSyntax,
				"both default and identity specified for column %q of table %q", c.Name, r.Name)
		default:
			return b.errorf(at, stateSyntax,
				"multiple default values specified for column %q of table %q", c.Name, r.Name)
		}
	}
	return nil
}

// addSequence gives a column of the table definition r a new sequence.
func (b *binder) addSequence(r *catalog.Relation, column int, options *ast.NodeList) error {
	c := &r.Columns[column]
	if k := c.Type.Kind; k != value.Int2 && k != value.Int4 && k != value.Int8 {
		return b.errorf(0, stateBadParameter,
			"identity column type must be smallint, integer, or bigint")
	}
	if err := b.checkNoSequence(r, column, 0); err != nil {
		return err
	}
	seq := &catalog.Relation{
		Schema: r.Schema, Kind: catalog.Numbers, Owner: r.Owner, Version: 1,
		Sequence: catalog.NewSequence(c.Type.Kind),
	}
	given, err := b.sequenceOptions(options, seq.Sequence, true)
	if err != nil {
		return err
	}
	if given.name != nil {
		if seq.Schema, seq.Name, err = b.resolveNewName(given.name); err != nil {
			return err
		}
		if err := b.catalog.CheckNew(seq); err != nil {
			return b.positioned(0, err)
		}
	} else {
		seq.Name = b.freeSequenceName(r, c.Name)
	}
	c.NotNull = true
	b.newSequences = append(b.newSequences, &statement.Numbered{Of: r, Column: column, Sequence: seq})
	return nil
}

// addIdentity binds GENERATED AS IDENTITY.
func (b *binder) addIdentity(r *catalog.Relation, column int, n *ast.Constraint) error {
	c := &r.Columns[column]
	if c.Identity != catalog.NoIdentity {
		return b.errorf(n.Location(), stateSyntax,
			"multiple identity specifications for column %q of table %q", c.Name, r.Name)
	}
	if c.Identity = catalog.IdentityByDefault; n.GeneratedWhen == ast.ATTRIBUTE_IDENTITY_ALWAYS {
		c.Identity = catalog.IdentityAlways
	}
	return b.addSequence(r, column, n.Options)
}

// freeSequenceName generates the name table_column_seq, with a number appended if it is taken. If
// it is too long, the longer of the two names is truncated first.
func (b *binder) freeSequenceName(r *catalog.Relation, column string) string {
	in := b.catalog.Within(r.Schema)
	for i := 0; ; i++ {
		label := "_seq"
		if i > 0 {
			label += strconv.Itoa(i)
		}
		table, col := r.Name, column
		for len(table)+1+len(col)+len(label) > catalog.MaxNameBytes {
			if len(table) > len(col) {
				table = table[:len(table)-1]
			} else {
				col = col[:len(col)-1]
			}
		}
		name := table + "_" + col + label
		if !b.rules.Has(legacy.ConstraintNamesTooLong) { // a character may have been cut in two
			name = strings.ToValidUTF8(name, "")
		}
		if in.Lookup(name) == nil && in.LookupIndex(name) == nil &&
			!slices.ContainsFunc(b.newSequences, func(n *statement.Numbered) bool {
				return n.Sequence.Name == name
			}) {
			return name
		}
	}
}

// ownedSequence returns the sequence of a serial or identity column, or nil. A serial column that
// became an identity column owns two, so the one in its default has precedence.
func (b *binder) ownedSequence(r *catalog.Relation, column int) (out *catalog.Relation) {
	for _, seq := range b.catalog.Owned(r.ID) {
		if seq.Sequence.Column == column && (out == nil || !b.rules.Has(legacy.IdentityUsesOldSequence) &&
			r.Columns[column].Identity != catalog.NoIdentity && usedByDefault(r.Columns[column], seq.ID)) {
			out = seq
		}
	}
	return out
}
