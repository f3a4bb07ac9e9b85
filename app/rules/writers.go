package rules

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"

	"weir/app/units"
	"weir/ledger/wire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
)

// Writer is a role that can change rows.
type Writer struct {
	Role string // "" for every role
	// Through names the routine, view or table whose use can change them, or else the group that has
	// the privilege. It is "" if the role has that itself.
	Through string
}

// The keys and values of the auth unit, which verifiers read without package auth. See
// docs/spec/grants.md.
const (
	kindGrant, kindPins, kindGroups = 0x23, 0x2f, 0x34

	everybody, restricted, jointMembers = "\x00", "\x01", "\x03" // pseudo-roles
	lastPseudoRole                      = "\x05"

	writeRights = 1 | 2 | 4 | 32 // INSERT or EXECUTE, UPDATE, DELETE, and retracting
	hasColumns  = 128
)

var authUnit = units.System(units.KindAuth)

// access caches what has been read to find writers.
type access struct {
	pinned   map[string]*writeGraph // by owner
	grantees map[uint32][]string    // by object
	members  map[string][]string    // by group; nil until it is needed
}

// writeGraph has the objects that a collective has pinned.
type writeGraph struct {
	objects map[uint32]catalog.Object
	// causes has for each object those whose call or change can call or change it. Those under 0 can
	// do that to any. An id with the bit evaluated stands for reading a view, or using a domain.
	causes map[uint32][]uint32
	// parents has the tables whose changes run the action of a foreign key.
	parents map[uint32]bool
}

// evaluated is set in no id.
const evaluated = 1 << 31

// writers returns who can change a collective's relation, by a privilege on it or on another of the
// owner's objects.
func (r *rulesReader) writers(table *catalog.Relation) (out []Writer) {
	if r.access == nil {
		r.access = &access{pinned: map[string]*writeGraph{}, grantees: map[uint32][]string{}}
	}
	g, seen := r.writeGraph(table.Owner), map[uint32]bool{}
	g.objects[table.ID] = catalog.Object{Relation: table} // the network pins nothing that it inherits
	for left := append([]uint32{table.ID}, g.causes[0]...); len(left) > 0; left = left[1:] {
		id := left[0]
		if seen[id] {
			continue
		}
		seen[id], left = true, append(left, g.causes[id]...)
		o, through := g.objects[id], ""
		if id != table.ID {
			through = o.Named().Name
		}
		switch f := o.Function; {
		case o.Owner() != table.Owner && g.parents[id]: // an action needs no privilege on its table
			out = append(out, Writer{o.Owner(), through})
		case o.Owner() != table.Owner || f != nil && (!f.IsRoutine() || !f.Routine().Definer):
			continue // it does not lend the owner's privileges
		}
		for _, role := range r.grantees(o) {
			out = append(out, Writer{role, through})
			for _, member := range r.membersOf(role) {
				out = append(out, Writer{member, cmp.Or(through, role)})
			}
		}
	}
	slices.SortFunc(out, func(a, b Writer) int {
		return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(a.Through, b.Through))
	})
	return slices.Compact(out)
}

func (r *rulesReader) writeGraph(owner string) *writeGraph {
	if g := r.access.pinned[owner]; g != nil {
		return g
	}
	g := &writeGraph{map[uint32]catalog.Object{}, map[uint32][]uint32{}, map[uint32]bool{}}
	r.access.pinned[owner] = g
	key, named := append([]byte{kindPins}, owner...), map[string][]catalog.Object{}
	for _, e := range r.entries(authUnit, key, append(slices.Clone(key), 0)) {
		for pin := range slices.Chunk(e.Value[:len(e.Value)/4*4], 4) {
			id := binary.BigEndian.Uint32(pin)
			o, known := r.seen[id]
			if !known {
				o = r.object(id)
			}
			if o.Exists() {
				g.objects[id], named[o.Named().Name] = o, append(named[o.Named().Name], o)
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(g.objects)) {
		if o := g.objects[id]; o.Relation != nil {
			g.addRelation(o, named)
		} else if g.addEvaluated(o.Reads(), id); o.Function.IsRoutine() {
			g.addSource(o.Function.Routine().Source, id, named)
		}
	}
	return g
}

// addEvaluated adds that something calls the functions among some objects, and reads the others.
func (g *writeGraph) addEvaluated(ids []uint32, by uint32) {
	for _, id := range ids {
		if g.objects[id].Function == nil {
			id |= evaluated
		}
		g.causes[id] = append(g.causes[id], by)
	}
}

func (g *writeGraph) addRelation(o catalog.Object, named map[string][]catalog.Object) {
	def := o.Relation
	for _, t := range def.Triggers() {
		g.causes[t.Function] = append(g.causes[t.Function], def.ID)
		g.addSource(t.When, def.ID, named)
	}
	passive := func(a catalog.Action) bool { return a == catalog.NoAction || a == catalog.Restrict }
	for _, key := range def.References {
		if !passive(key.OnDelete) || !passive(key.OnUpdate) {
			g.causes[def.ID], g.parents[key.Parent] = append(g.causes[def.ID], key.Parent), true
		}
	}
	switch uses := append(o.Reads(), storedCalls(def)...); def.Kind {
	case catalog.PlainView:
		for _, id := range o.Reads() {
			g.causes[id] = append(g.causes[id], def.ID)
		}
		g.addEvaluated([]uint32{def.ID}, def.ID)
		fallthrough
	case catalog.Enum:
		g.addEvaluated(uses, def.ID|evaluated)
	case catalog.Table, catalog.Stream:
		g.addEvaluated(uses, def.ID)
	}
}

// storedCalls returns the routines that the defaults and checks of a relation call.
func storedCalls(def *catalog.Relation) (ids []uint32) {
	add := func(code []byte) {
		if e, _, err := expr.DecodeExpr(code); err == nil {
			expr.Walk(e, func(e expr.Expr) bool {
				if id := expr.RoutineOf(e); id != 0 {
					ids = append(ids, id)
				}
				return true
			})
		}
	}
	for _, c := range def.Columns {
		add(c.Default)
	}
	for _, c := range def.Checks {
		add(c.Expr)
	}
	return ids
}

// addSource adds what the source of a routine or the condition of a trigger may call, read or
// write, in whichever schema.
func (g *writeGraph) addSource(source string, of uint32, named map[string][]catalog.Object) {
	tokens, err := parse.Tokens(source)
	if err != nil || slices.ContainsFunc(tokens, oneOf("execute")) {
		g.causes[0] = append(g.causes[0], of)
	}
	isTarget, linked := false, map[uint32]bool{}
	for i, t := range tokens {
		for _, o := range named[t.Text] {
			id := o.ID()
			if !isTarget && o.Function == nil {
				id |= evaluated
			}
			if isName(t) && !linked[id] {
				linked[id], g.causes[id] = true, append(g.causes[id], of)
			}
		}
		_, qualifies := skip(tokens[i+1:], ".")
		isTarget = oneOf("into", "update", "delete")(t) ||
			isTarget && (qualifies || oneOf("from", "only", "(", ".")(t))
	}
}

// grantees returns the roles besides its owner that may write a relation, or call a routine.
func (r *rulesReader) grantees(o catalog.Object) []string {
	roles, known := r.access.grantees[o.ID()]
	if known {
		return roles
	}
	prefix := func(id uint32) []byte { return binary.BigEndian.AppendUint32([]byte{kindGrant}, id) }
	lo, public := prefix(o.ID()), o.Function != nil
	for _, e := range r.entries(authUnit, lo, prefix(o.ID()+1)) {
		_, writes := decodeEntry(e.Value)
		switch role := string(e.Key[len(lo):]); {
		case role == restricted:
			public = false
		case role == jointMembers && o.Function != nil && r.joint[o.Owner()] != nil:
			roles = append(roles, textsOf(r.joint[o.Owner()][1])...)
		case writes && role == everybody:
			roles = append(roles, "")
		case writes && role != o.Owner() && role > lastPseudoRole:
			roles = append(roles, role)
		}
	}
	if public {
		roles = []string{""}
	}
	r.access.grantees[o.ID()] = roles
	return roles
}

// membersOf returns the roles that have the privileges of a group.
func (r *rulesReader) membersOf(group string) []string {
	if group != "" && r.access.members == nil {
		r.access.members = map[string][]string{}
		for _, e := range r.entries(authUnit, []byte{kindGroups}, []byte{kindGroups + 1}) {
			groups, _ := decodeEntry(e.Value)
			for _, name := range groups {
				r.access.members[name] = append(r.access.members[name], string(e.Key[1:]))
			}
		}
	}
	return r.access.members[group]
}

// decodeEntry returns the names in an entry, and whether it has a right to write any column.
func decodeEntry(b []byte) (names []string, writes bool) {
	r := wire.NewReader(b)
	rights := r.U8()
	for range r.U16() {
		names = append(names, string(r.Take(int(r.U8()))))
	}
	if rights&hasColumns != 0 {
		r.Take(int(r.U8())) // the columns for SELECT
		inserted := r.Take(int(r.U8()))
		writes = len(inserted) > 0 || r.U8() > 0 // those for UPDATE
	}
	return names, writes || rights&writeRights != 0
}
