package members

import (
	"encoding/hex"
	"slices"
	"strings"

	"weir/app/rules"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// The changes that Definitions records. The text of the first three is the object's definition, and
// that of the others the statement.
const (
	Existing = "existing" // it was defined like this before the network kept a history
	Created  = "create"
	Replaced = "replace"
	Altered  = "alter"
	Dropped  = "drop"
	// Cancelled: the query that was to replace a view's never has. The row has the view's meaning.
	Cancelled = "cancel"
	// Detached: the table has closed rows of a view that can no longer be found by its name.
	Detached = "detach"
)

const (
	// MaxDefinitionText is the length in bytes of the longest text that Definitions keeps whole.
	MaxDefinitionText = 1 << 20
	// maxSharedText applies instead to a statement that alters or drops several objects, since each
	// gets a copy.
	maxSharedText = 4 << 10
)

func truncated(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	return strings.ToValidUTF8(s[:limit], "") + " ..."
}

// Author says on whose authority a statement runs.
type Author struct {
	Role string
	// Proposal is 0 unless the statement has been voted on.
	Proposal  int64
	Approvers []string
}

// RecordDefinitions adds the changes of one statement to Definitions. changed is
// after.Changed(before).
func (s *State) RecordDefinitions(
	before, after *catalog.Catalog, changed []uint32, statement string, by Author,
) *tx.Reject {
	if len(changed) > 1 {
		statement = truncated(statement, maxSharedText)
	}
	for _, id := range changed {
		was, now := before.Upcoming(id), after.Upcoming(id)
		s.Budget.Charge(2, int64(len(was.SQL())+len(now.SQL())))
		if was.Identity() == now.Identity() {
			continue
		}
		if was.Exists() && !s.hasHistory(id) {
			if rej := s.putDefinition(before, was, 0, Existing, was.SQL(), "", Author{}); rej != nil {
				return rej
			}
		}
		if rej := s.recordDetached(before, after, was.Relation, statement, by); rej != nil {
			return rej
		}
		if live := before.Object(id); now.Exists() && was.SQL() != now.SQL() &&
			was.SQL() != live.SQL() && s.Rules.Supports(feature.CompleteRules) {
			if rej := s.putDefinition(before, live, s.Height, Cancelled, statement, "", by); rej != nil {
				return rej
			}
			if was = live; was.Identity() == now.Identity() {
				continue
			}
		}
		cat, change, text := after, Altered, statement
		switch {
		case !now.Exists():
			cat, now, change = before, was, Dropped
		case !was.Exists():
			change, text = Created, now.SQL()
		case was.SQL() != now.SQL():
			change, text = Replaced, now.SQL()
		}
		ended := ""
		if (change == Dropped || change == Replaced) && s.Rules.Supports(feature.CompleteRules) {
			ended = s.endedReads(before, was)
		} else if change == Altered {
			ended = s.copiedReads(was, now)
		}
		if rej := s.putDefinition(cat, now, s.Height, change, text, ended, by); rej != nil {
			return rej
		}
	}
	return nil
}

// endedReads lists what a formula has read. Derived relations have no history, so their parents
// stand for them.
func (s *State) endedReads(cat *catalog.Catalog, o catalog.Object) string {
	ids := o.Reads()
	s.pay(len(ids))
	for i, id := range ids {
		if in := cat.Object(id); in.Derived() {
			ids[i] = in.Relation.Of
		}
	}
	return rules.EndedReads(slices.DeleteFunc(ids, func(id uint32) bool {
		return !cat.Object(id).Exists()
	}))
}

// copiedReads lists the objects from which a statement has detached a view. An empty list says that
// the view has lost all its copies, because its text was bound again.
func (s *State) copiedReads(was, now catalog.Object) string {
	if !now.Relation.IsDetached() {
		if was.Relation.IsDetached() {
			return rules.EndedReads(nil)
		}
		return ""
	}
	// The name of a plain view stays bound, so only Uses shows that it has gone.
	lost := missing(was.Relation.Uses, now.Relation.Uses)
	lost = append(lost, missing(was.Reads(), now.Reads())...)
	if s.pay(len(was.Reads())); len(lost) == 0 {
		return ""
	}
	return rules.EndedReads(lost)
}

// missing returns the ids that others lacks.
func missing(ids, others []uint32) []uint32 {
	others = slices.Sorted(slices.Values(others))
	return slices.DeleteFunc(slices.Clone(ids), func(id uint32) bool {
		_, found := slices.BinarySearch(others, id)
		return found
	})
}

// recordDetached notes the closing view in the history of its tables, if a change of one of them
// parts the two. Verifiers otherwise find the view, and so the source of the rows, by its name.
func (s *State) recordDetached(
	before, after *catalog.Catalog, changed *catalog.Relation, statement string, by Author,
) *tx.Reject {
	if changed == nil || by.Proposal == 0 || !s.Rules.Supports(feature.CompleteRules) {
		return nil
	}
	var pairs [][2]uint32
	for _, id := range changed.Inputs {
		pairs = append(pairs, [2]uint32{changed.ID, id})
	}
	for _, name := range rules.ClosingNames(changed) {
		if view := before.Named(name); view != nil {
			pairs = append(pairs, [2]uint32{view.ID, changed.ID})
		}
	}
	for _, pair := range pairs {
		view, table := pair[0], pair[1]
		if !rules.Closes(before.Upcoming(view).Relation, before.ByID(table)) ||
			rules.Closes(after.Upcoming(view).Relation, after.ByID(table)) {
			continue
		}
		if rej := s.putDefinition(before, before.Object(table), s.Height, Detached,
			truncated(statement, maxSharedText), rules.EndedReads([]uint32{view}), by); rej != nil {
			return rej
		}
	}
	return nil
}

func (s *State) hasHistory(id uint32) (found bool) {
	key := func(id uint32) []byte { return row.AppendKeyDatums(nil, []value.Datum{number(int64(id))}) }
	s.overlay(&Definitions).Scan(key(id), key(id+1), func(_, _ []byte) bool {
		found = true
		return false
	})
	return found
}

func (s *State) putDefinition(
	cat *catalog.Catalog, o catalog.Object, height int64, change, definition, ended string, by Author,
) *tx.Reject {
	var at, role, proposal, approvers value.Datum
	if height > 0 {
		at, role = value.NewTimestampTZ(s.Now), text(by.Role)
	}
	if by.Proposal != 0 {
		proposal, approvers = number(by.Proposal), texts(by.Approvers)
	}
	id, meaning := number(int64(o.ID())), o.Meaning()
	step := value.NewInt4(int32(s.CountOf(&Definitions, id, number(height))))
	return s.tryPut(&Definitions, id, number(height), step, text(o.Kind()),
		text(cat.SchemaName(o.Named().Schema)), text(o.Named().Name), text(o.Owner()), text(change),
		text(truncated(definition, MaxDefinitionText)), text(hex.EncodeToString(meaning[:])+ended),
		at, role, proposal, approvers)
}
