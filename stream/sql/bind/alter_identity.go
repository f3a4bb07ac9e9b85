package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/value"
)

// checkIdentity rejects a subcommand that would make an identity column nullable, change its
// default or give it a non-integer type. If the type changes, it also changes the type of the
// column's sequence.
func (c *alteration) checkIdentity(cmd *ast.AlterTableCmd) error {
	i := columnNamed(c.next.Columns, cmd.Name)
	if c.b.rules.Has(legacy.IdentityUnprotected) || i < 0 ||
		c.next.Columns[i].Identity == catalog.NoIdentity {
		return nil
	}
	switch cmd.Subtype {
	case ast.AT_DropNotNull, ast.AT_ColumnDefault:
		e := c.b.errorf(c.at, stateSyntax, "column %q of relation %q is an identity column",
			cmd.Name, c.next.Name)
		e.Hint = "Use ALTER TABLE ... ALTER COLUMN ... DROP IDENTITY first."
		return e
	case ast.AT_AlterColumnType:
		t, err := c.b.typeName(cmd.Def.(*ast.ColumnDef).TypeName)
		if err == nil && t.Kind != value.Int2 && t.Kind != value.Int4 && t.Kind != value.Int8 {
			return c.b.errorf(c.at, stateBadParameter,
				"identity column type must be smallint, integer, or bigint")
		}
		if seq := c.b.ownedSequence(c.old, i); err == nil && seq != nil {
			next := *seq
			next.Sequence = seq.Sequence.As(t.Kind)
			if s := next.Sequence; s.Min >= s.Max || s.Start < s.Min || s.Start > s.Max {
				return c.b.errorf(c.at, stateBadParameter,
					"the range of sequence %q does not fit type %s", seq.Name, t)
			}
			c.st.Sequences = append(c.st.Sequences, &next)
		}
		return err
	}
	return nil
}

// identity binds ADD GENERATED ... AS IDENTITY, SET GENERATED and DROP IDENTITY.
func (c *alteration) identity(cmd *ast.AlterTableCmd) error {
	i, err := c.column(cmd.Name)
	if err != nil {
		return err
	}
	col := &c.next.Columns[i]
	if cmd.Subtype == ast.AT_AddIdentity {
		def, ok := cmd.Def.(*ast.Constraint)
		switch {
		case !ok:
			return c.b.unsupported(c.at, "this form of ALTER COLUMN is",
				"Write ADD GENERATED ALWAYS AS IDENTITY, or BY DEFAULT.")
		case col.Identity != catalog.NoIdentity:
			return c.b.errorf(c.at, "55000", "column %q of relation %q is already an identity column",
				col.Name, c.next.Name)
		case len(col.Default) > 0:
			return c.b.errorf(c.at, "55000", "column %q of relation %q already has a default value",
				col.Name, c.next.Name)
		case !col.NotNull:
			return c.b.errorf(c.at, "55000",
				"column %q of relation %q must be declared NOT NULL before identity can be added", col.Name,
				c.next.Name)
		}
		if err := c.b.addIdentity(c.next, i, def); err != nil {
			return err
		}
		c.b.newSequences[len(c.b.newSequences)-1].Later = !c.b.rules.Has(legacy.AddIdentityNumbersRows)
		return nil
	}
	if col.Identity == catalog.NoIdentity {
		if cmd.MissingOk {
			c.b.notice("00000", "column \""+col.Name+"\" of relation \""+c.next.Name+
				"\" is not an identity column, skipping", "")
			return nil
		}
		return c.b.errorf(c.at, "55000", "column %q of relation %q is not an identity column", col.Name,
			c.next.Name)
	}
	if cmd.Subtype == ast.AT_DropIdentity {
		col.Identity, col.Default = catalog.NoIdentity, nil
		if seq := c.b.ownedSequence(c.old, i); seq != nil {
			c.st.Drops = append(c.st.Drops, seq.ID)
		}
		return nil
	}
	list, _ := cmd.Def.(*ast.NodeList)
	for _, n := range Items(list) {
		d, _ := n.(*ast.DefElem)
		if d == nil || d.Defname != "generated" {
			return c.b.unsupported(c.at, "changing the sequence of an identity column here is",
				"Use ALTER SEQUENCE.")
		}
		way, _ := d.Arg.(*ast.Integer)
		if col.Identity = catalog.IdentityByDefault; way != nil &&
			byte(way.IVal) == ast.ATTRIBUTE_IDENTITY_ALWAYS {
			col.Identity = catalog.IdentityAlways
		}
	}
	return nil
}
