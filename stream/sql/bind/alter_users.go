package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/parse"
)

// users returns the views whose queries read a column of the table or of its history, in ascending
// order of ID.
func (c *alteration) users(col int) (out []*catalog.Relation) {
	if c.old.Kind == catalog.Stream {
		return c.streamUsers(col, true)
	}
	history := c.b.catalog.HistoryOf(c.old)
	for _, r := range c.b.catalog.All() {
		if r.Kind != catalog.View && r.Kind != catalog.PlainView {
			continue
		}
		c.b.Pay(1)
		scans := slices.Concat(r.Inputs, r.Uses)
		if !slices.Contains(scans, c.old.ID) && (history == nil || !slices.Contains(scans, history.ID)) {
			continue
		}
		p := c.b.decode(r.Plan)
		reads := false
		plan.Walk(p, func(n plan.Node) {
			s, ok := n.(*plan.Scan)
			switch {
			case !ok:
			case s.Relation == c.old.ID:
				reads = reads || slices.Contains(s.Columns, col)
			case history != nil && s.Relation == history.ID:
				reads = reads || slices.Contains(s.Columns, col+c.old.HistoryColumns())
			}
		})
		if reads {
			out = append(out, r)
		}
	}
	return out
}

// dropUsers drops the views that read a column, and their dependents. Without cascade, any such
// view is an error. A foreign key that references the column is always an error.
func (c *alteration) dropUsers(col int, cascade bool) error {
	name := parse.QuoteIdent(c.old.Columns[col].Name)
	for _, r := range c.b.catalog.ReferredBy(c.old.ID) {
		for _, f := range r.References {
			if f.Parent == c.old.ID && slices.Contains(f.To, col) && r.ID != c.old.ID {
				e := c.b.errorf(c.at, stateDependents, "cannot drop column %s of table %s because other "+
					"objects depend on it", name, parse.QuoteIdent(c.old.Name))
				e.Detail = "constraint " + f.Name + " on table " + r.Name + " depends on column " + name +
					" of table " + c.old.Name
				e.Hint = "Drop the constraint first."
				return e
			}
		}
	}
	if err := c.b.checkColumnUnread(c.old, col, "drop"); err != nil {
		return err
	}
	if err := c.checkWholeRowKept(col, cascade); err != nil {
		return err
	}
	users := c.users(col)
	if len(users) == 0 {
		return nil
	}
	if !cascade {
		e := c.b.errorf(c.at, stateDependents,
			"cannot drop column %s of table %s because other objects depend on it", name,
			parse.QuoteIdent(c.old.Name))
		e.Detail = c.b.dependent(users[0]) + " depends on column " + name + " of table " + c.old.Name
		e.Hint = "Use DROP ... CASCADE to drop the dependent objects too."
		return e
	}
	all := map[uint32]bool{}
	for _, u := range users {
		all[u.ID] = true
		for _, r := range c.b.catalog.Users(u.ID) {
			all[r.ID] = true
		}
	}
	var cascaded []string
	order, _ := c.b.catalog.InOrder()
	for _, r := range slices.Backward(order) {
		if all[r.ID] && !slices.Contains(c.st.Drops, r.ID) {
			c.st.Drops = append(c.st.Drops, r.ID)
			cascaded = append(cascaded, c.b.dependent(r))
		}
	}
	slices.Reverse(cascaded)
	c.b.cascadeNotice(cascaded)
	return nil
}

// checkWholeRowKept requires cascade to drop a constraint or index on the whole row along with a
// column. PostgreSQL would keep it.
func (c *alteration) checkWholeRowKept(col int, cascade bool) error {
	if cascade || c.b.rules.Has(legacy.DropColumnDropsRowChecks) {
		return nil
	}
	name := c.b.wholeRowUser(c.next, col)
	if name == "" {
		return nil
	}
	e := c.b.errorf(c.at, stateDependents,
		"cannot drop column %q because %s reads the whole row", c.old.Columns[col].Name, name)
	e.Hint = "Drop that first, and create it again afterwards."
	return e
}

// dropSelfReferences drops the table's own foreign keys to a column. Without cascade, one that does
// not include the column itself is an error.
func (c *alteration) dropSelfReferences(col int, cascade bool) error {
	refers := func(f catalog.Reference) bool {
		return !c.b.rules.Has(legacy.DropColumnIgnoresSelfReference) && f.Parent == c.old.ID &&
			slices.Contains(f.To, col) && !slices.Contains(f.Columns, col)
	}
	if i := slices.IndexFunc(c.next.References, refers); i >= 0 && !cascade {
		e := c.b.errorf(c.at, stateDependents,
			"cannot drop column %q because constraint %q depends on it", c.old.Columns[col].Name,
			c.next.References[i].Name)
		e.Hint = "Use DROP ... CASCADE to drop the dependent objects too."
		return e
	}
	c.next.References = slices.DeleteFunc(c.next.References, refers)
	return nil
}

// checkOwnedSequencesUnused rejects dropping the sequence of a column while another table uses it.
func (c *alteration) checkSequencesUnused() error {
	if c.b.rules.Has(legacy.UsedSequenceDropped) ||
		len(c.st.Drops) == 0 && c.next.Oldest == c.old.Oldest {
		return nil
	}
	own := map[uint32]*catalog.Relation{c.old.ID: c.old}
	for _, seq := range c.b.catalog.Owned(c.old.ID) {
		if c.next.Columns[seq.Sequence.Column].Dropped() || slices.Contains(c.st.Drops, seq.ID) {
			if err := c.b.checkSequenceUnused(seq, own); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkRetypedKeys checks the foreign keys from and to the columns whose types have changed.
func (c *alteration) checkRetypedKeys() error {
	retyped := func(i int) bool {
		return i < len(c.old.Columns) && c.old.Columns[i].Type != c.next.Columns[i].Type
	}
	if c.b.rules.Has(legacy.ReferenceTypesUnchecked) ||
		!slices.ContainsFunc(c.next.ShownColumns(), retyped) {
		return nil
	}
	for _, child := range append(c.b.catalog.ReferredBy(c.old.ID), c.next) {
		if child.ID == c.old.ID && child != c.next {
			continue
		}
		c.b.Pay(len(child.References))
		for _, f := range child.References {
			parent := c.next
			if f.Parent != c.old.ID {
				parent = c.b.catalog.ByID(f.Parent)
			}
			if child == c.next && slices.ContainsFunc(f.Columns, retyped) ||
				parent == c.next && slices.ContainsFunc(f.To, retyped) {
				if err := c.b.checkKeyTypes(child, parent, &f, c.at); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
