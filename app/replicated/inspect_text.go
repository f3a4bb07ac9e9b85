package replicated

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"weir/app/leaf"
	"weir/app/units"
	"weir/internal/txt"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// This file describes units and their entries for people, and for tools that check or compare
// stores. It must never change state or affect block execution.

// CheckPayload tells whether a payload is the one that a leaf of a stream's log binds.
func CheckPayload(_ ledger.Unit, raw, payload []byte) error {
	l, err := leaf.Decode(raw)
	if err != nil {
		return err
	}
	if sha256.Sum256(payload) != l.PayloadHash {
		return fmt.Errorf("the payload does not match its hash")
	}
	return nil
}

// UnitName says what a unit holds. Without a catalog relations go by their numbers.
func UnitName(u ledger.Unit, cat *catalog.Catalog) string {
	relation := func(id uint64) string {
		if cat != nil {
			if def := cat.ByStorage(id); def != nil {
				return txt.Sprintf("%q", def.Name)
			}
		}
		return fmt.Sprintf("relation %d", id)
	}
	system := map[byte]string{
		units.KindMeta: "chain and counters", units.KindAuth: "roles and keys", units.KindLanes: "lanes",
		units.KindCatalog: "catalog", units.KindProducers: "watermarks of producers",
		units.KindRetention: "segments and erasures of streams",
		units.KindLinks:     "links",
		units.KindBlobs:     "models and modules", units.KindTraining: "training of models",
		units.KindSecrets:  "secrets of blinded trees",
		ledger.KindJournal: "journal of operator states",
	}
	switch k := u.Kind(); {
	case system[k] != "":
		return system[k]
	case k == units.KindRows:
		return "rows of " + relation(u.ID())
	case k == units.KindIndex:
		if cat != nil && u.ID() < 1<<32 {
			if x := cat.IndexByID(uint32(u.ID())); x != nil {
				return txt.Sprintf("index %q", x.Name)
			}
		}
		return fmt.Sprintf("index %d", u.ID())
	case k == units.KindBlinded:
		return "blinded rows of " + relation(u.ID())
	case k == units.KindLog:
		return "log of " + relation(u.ID())
	case k == units.KindOperator:
		return fmt.Sprintf("operator %d of %s", u.Sub(), relation(u.ID()))
	case u.IsPageID():
		return "pages of " + UnitName(u.PageIDOf(), cat)
	}
	return fmt.Sprintf("unit %x", u[:])
}

// RowText writes an entry of a relation's rows as column = value, if that is what a unit holds
// and the catalog knows its types.
func RowText(u ledger.Unit, entry []byte, cat *catalog.Catalog) (string, bool) {
	if cat == nil || entry == nil {
		return "", false
	}
	var def *catalog.Relation
	switch u.Kind() {
	case units.KindRows:
		def = cat.ByStorage(u.ID())
	case units.KindIndex:
		if x := cat.IndexByID(uint32(u.ID())); x != nil {
			def = cat.ByID(x.Of)
		}
	}
	if def == nil {
		return "", false
	}
	shape, err := row.NewShape(def.Growth())
	if err != nil {
		return "", false
	}
	weight, values, err := shape.DecodeEntry(entry)
	if err != nil {
		return "", false
	}
	var b strings.Builder
	for i, c := range def.RowSpace() {
		if i < len(values) {
			fmt.Fprintf(&b, "%s = %s, ", c.Name, value.Format(values[i]))
		}
	}
	out := strings.TrimSuffix(b.String(), ", ")
	if weight != 1 {
		out += fmt.Sprintf(" (%d times)", weight)
	}
	return out, true
}
