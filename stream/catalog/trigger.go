package catalog

import (
	"crypto/sha256"
	"encoding/binary"

	"weir/internal/canon"
)

// OptionTriggers holds the encoded triggers of a table.
const OptionTriggers = "weir.triggers"

// MaxTriggers is the maximum number of triggers on a table; exceeding it is SQLSTATE 54000.
const MaxTriggers = 100

// Event is a set of the operations that fire triggers.
type Event uint8

// The events.
const (
	OnInsert Event = 1 << iota
	OnUpdate
	OnDelete
	OnTruncate
)

// String returns the value of TG_OP for a single event.
func (e Event) String() string {
	switch e {
	case OnInsert:
		return "INSERT"
	case OnUpdate:
		return "UPDATE"
	case OnDelete:
		return "DELETE"
	}
	return "TRUNCATE"
}

// Trigger is a trigger on a table.
type Trigger struct {
	Name       string
	Function   uint32
	Args       []string
	Events     Event
	Before     bool
	ForEachRow bool
	// Columns are those of UPDATE OF, as indexes.
	Columns []int
	// When is the text of the condition, or "". It is rewritten when a column is renamed.
	When string
	// Uses has the ids of the functions, types and sequences that When names, in ascending order.
	Uses []uint32
	// OldTable and NewTable are the names of the transition tables, or "".
	OldTable, NewTable string
	Constraint         bool
	Timing             Timing
	// Enabled is as in pg_trigger.tgenabled: 'O' or 'A' if it fires, 'D' or 'R' if not.
	Enabled byte
	Comment string
}

// Fires reports whether the trigger is enabled for one of the events.
func (t *Trigger) Fires(e Event) bool {
	return t.Events&e != 0 && (t.Enabled == 'O' || t.Enabled == 'A')
}

// ConstraintID returns the number by which SET CONSTRAINTS refers to a trigger of a table.
func (t *Trigger) ConstraintID(table uint32) uint32 {
	sum := sha256.Sum256(canon.AppendString(canon.AppendU32(nil, table), t.Name))
	return binary.BigEndian.Uint32(sum[:]) | 3<<30 // above the ids of other constraints
}

// HasTriggers reports whether a relation has any trigger, enabled or not.
func (r *Relation) HasTriggers() bool { return r.Options.Get(OptionTriggers) != "" }

// Triggers returns the triggers of a relation in the order in which they fire, which is by name.
func (r *Relation) Triggers() (list []Trigger) {
	if !r.HasTriggers() {
		return nil
	}
	rd := canon.NewReader([]byte(r.Options.Get(OptionTriggers)))
	for range rd.Count() {
		t := Trigger{
			Name: rd.String(), Function: rd.U32(), Args: readTexts(rd), Events: Event(rd.Byte()),
			Before: rd.Bool(), ForEachRow: rd.Bool(),
		}
		for range rd.Count() {
			t.Columns = append(t.Columns, rd.Int(MaxColumns))
		}
		t.When = rd.String()
		for range rd.Count() {
			t.Uses = append(t.Uses, rd.U32())
		}
		t.OldTable, t.NewTable = rd.String(), rd.String()
		t.Constraint, t.Timing, t.Enabled = rd.Bool(), Timing(rd.Byte()), rd.Byte()
		t.Comment = rd.String()
		list = append(list, t)
	}
	return list
}

// SetTriggers stores a list that is sorted by name in a definition that is in no catalog yet.
func (r *Relation) SetTriggers(list []Trigger) {
	var b []byte
	if len(list) > 0 {
		b = canon.AppendUvarint(b, uint64(len(list)))
	}
	for _, t := range list {
		b = appendTexts(canon.AppendU32(canon.AppendString(b, t.Name), t.Function), t.Args)
		b = canon.AppendBool(canon.AppendBool(append(b, byte(t.Events)), t.Before), t.ForEachRow)
		b = canon.AppendUvarint(b, uint64(len(t.Columns)))
		for _, c := range t.Columns {
			b = canon.AppendUvarint(b, uint64(c))
		}
		b = canon.AppendUvarint(canon.AppendString(b, t.When), uint64(len(t.Uses)))
		for _, id := range t.Uses {
			b = canon.AppendU32(b, id)
		}
		b = canon.AppendString(canon.AppendString(b, t.OldTable), t.NewTable)
		b = append(canon.AppendBool(b, t.Constraint), byte(t.Timing), t.Enabled)
		b = canon.AppendString(b, t.Comment)
	}
	r.Options = r.Options.With(OptionTriggers, string(b))
}

// OptionActionsDisabled is set on a table between DISABLE TRIGGER ALL and ENABLE TRIGGER ALL, if
// it takes part in a foreign key. A change of its rows that needs an action is then refused.
const OptionActionsDisabled = "weir.actions_disabled"
