package link

import (
	"fmt"
	"strings"

	"weir/ledger/wire"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/value"
)

// staleSource is the detail of a link whose source is itself stale.
const staleSource = "a link of the source is stale"

// Imports returns the link's contribution to the status of its relation at block time now.
func (l *Link) Imports(
	r Getter, cat *catalog.Catalog, rules protocol.Rules, now int64,
) catalog.Imports {
	key := ServerKey(l.Server)
	s := readServerHead(key, wire.NewReader(r.Get(key)))
	m, def := catalog.Imports{Level: l.Level, Servers: []string{l.Server}}, cat.ByID(l.Relation)
	bounded := def != nil && def.MaxLag() > 0 && !rules.Has(legacy.StaleLinksAreRead)
	overdue := bounded && now-l.completeAt() > s.MaxAge(def) &&
		(s.MaxAge(def) > 0 || l.completeAt() == 0)
	name, state, detail, since := s.Name, l.State.String(), l.Detail, int64(0)
	stale := l.State != Active || detail == staleSource
	switch {
	case l.State == Dropped:
		return m
	case s.Frozen != "":
		state, detail, since, stale = fmt.Sprint("frozen at ", s.Height), s.Frozen, l.Updated, true
	case l.State == Paused:
		since = l.PausedAt
	case l.State == Active && overdue:
		state, since, stale = "behind", l.Time, true
	case l.State == Active && detail == "":
		return m
	case bounded && l.State == Copying && def.Kind == catalog.Stream:
		stale = overdue || detail == staleSource // unlike a table, it has what its source once had
	}
	if def != nil && rules.Supports(feature.NamedLinkProblems) {
		// Semicolons separate the problems in a status.
		name = `the link of "` + strings.ReplaceAll(def.Name, ";", ",") + `" to ` + name
		if since != 0 {
			state += " since " + value.Format(value.NewTimestampTZ(since-since%1_000_000))
		}
	}
	if detail != "" {
		state += " (" + detail + ")"
	}
	if m.Problems = []string{name + " is " + state}; bounded && stale {
		m.Stale = m.Problems[0]
	}
	return m
}

// completeAt returns the time of the newest header of the source whose rows the link has imported
// in full, or 0.
func (l *Link) completeAt() int64 {
	if l.State == Active {
		return l.Time
	}
	return l.Complete
}

// Below returns the links that would make a relation stale. seen has the relations that need no
// visit, and gets those that have had one.
func Below(r Reader, cat *catalog.Catalog, id uint32, seen map[uint32]bool) (links []*Link) {
	def := cat.ByID(id)
	if def == nil || def.EmitOnClose || seen[id] {
		return nil
	}
	if seen[id] = true; def.Linked() {
		links = Of(r, id)
	}
	for _, input := range append([]uint32{def.Of}, def.Inputs...) {
		links = append(links, Below(r, cat, input, seen)...)
	}
	return links
}

// Unmonitored reports whether the link can fall behind without becoming stale, although its owner
// has not chosen that. See Server.MaxAge.
func (l *Link) Unmonitored(r Getter, target *catalog.Relation) bool {
	key := ServerKey(l.Server)
	return l.State != Dropped && target.MaxLag() > 0 &&
		readServerHead(key, wire.NewReader(r.Get(key))).MaxAge(target) == 0
}

// LegacyStale returns what Imports.Stale of a relation would be, on a protocol version whose
// statuses lack it. seen has the relations that need no visit.
func LegacyStale(
	r Reader, cat *catalog.Catalog, id uint32, now int64, seen map[uint32]bool,
) string {
	for _, l := range Below(r, cat, id, seen) {
		l.Complete = l.Time // these versions do not record it
		if stale := l.Imports(r, cat, protocol.Rules{}, now).Stale; stale != "" {
			return stale
		}
	}
	return ""
}
