package members

import (
	"encoding/hex"
	"strings"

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
			if rej := s.putDefinition(before, was, 0, Existing, was.SQL(), Author{}); rej != nil {
				return rej
			}
		}
		if live := before.Object(id); now.Exists() && was.SQL() != now.SQL() &&
			was.SQL() != live.SQL() && s.Rules.Supports(feature.CompleteRules) {
			if rej := s.putDefinition(before, live, s.Height, Cancelled, statement, by); rej != nil {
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
		if rej := s.putDefinition(cat, now, s.Height, change, text, by); rej != nil {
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
	cat *catalog.Catalog, o catalog.Object, height int64, change, definition string, by Author,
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
		text(truncated(definition, MaxDefinitionText)), text(hex.EncodeToString(meaning[:])), at, role,
		proposal, approvers)
}
