package rules

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"

	"weir/app/units"
	"weir/ledger/proof"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// Rules are the definitions behind an answer: those that its query names, and all that they read or
// call.
type Rules struct {
	Objects []Rule // ascending by id
	// Hash identifies their meaning. Rows and the names and owners of views do not affect it.
	Hash [sha256.Size]byte
	// Computes is set if the query does more than to filter, project and order one relation.
	Computes bool
	// LacksWriters is set if there is a joint table or stream, and its writers have not been read.
	LacksWriters bool

	reached map[uint32]catalog.Object // includes derived relations
}

// Rule is a definition, with who controls it and who has approved it.
type Rule struct {
	Kind             string
	Schema           string // "" if it has no history
	Name, Owner, SQL string
	// Formula is set for views, functions and models, and unset for what holds or types rows. Decides
	// is set if it bears on the answer beyond supplying one party's own rows.
	Formula, Decides bool
	// Network is set if only a vote of the network can change it. Members is not empty if its owner is
	// a joint role, and Approvals of them can.
	Network   bool
	Members   []string
	Approvals int
	// Height is that of its last change, or 0 if it is older than the history.
	Height int64
	// Proposals lists those that have given it and its Earlier formulas their text or their owner, or
	// have changed them since. Approvers are the organisations that approved all of these, and there
	// are none if any change had no proposal.
	Proposals []int64
	Approvers []string
	// Earlier are the formulas besides SQL from which rows can come, the newest first.
	Earlier []Formula
	// Writers can change the rows of a joint table or stream without a script. Final is set if rows
	// can only be added.
	Writers []Writer
	Final   bool
	// Former is set if only earlier formulas, copies or closed rows use it. It may have been dropped.
	Former bool
	// Unknown is set if the history lacks what its earlier formulas have read, or the source of its
	// closed rows. The rules then meet no demand.
	Unknown bool

	id uint32
}

// UnknownKind is the kind under which a closing records that a rule is Unknown.
const UnknownKind = "unknown history of"

// Collective reports whether the owner acts only by vote.
func (r *Rule) Collective() bool { return r.Network || len(r.Members) > 0 }

// Overloads returns the ids of the functions among which the calls of a query were resolved.
func Overloads(cat *catalog.Catalog, callable []catalog.Name) (ids []uint32) {
	for _, name := range callable {
		for _, f := range cat.Within(name.Schema).FunctionsWithHidden(name.Name) {
			ids = append(ids, f.ID)
		}
	}
	return ids
}

// RangeReader returns all entries of a tree from lo to below hi.
type RangeReader func(u proof.Unit, lo, hi []byte) ([]proof.Entry, error)

// Extent says how much is read. Each begins with the reads of the one before.
type Extent int

// The extents.
const (
	Definitions Extent = iota // the named objects, and all that they read or call
	Sources                   // also the sources of closed periods, and what stored expressions call
	Writers                   // also who can write the joint tables, which does not affect the hash
)

// ExtentOf returns the extent of the proofs of a protocol version.
func ExtentOf(version protocol.Rules) Extent {
	if version.Supports(feature.CompleteRules) {
		return Writers
	}
	return Definitions
}

// Read reads the rules behind some objects, without their writers.
func Read(named []uint32, read RangeReader) (*Rules, error) { return Sources.Read(named, read) }

// Read reads the rules behind the objects that a query names. Its sequence of reads depends on
// nothing but their results, so a prover records proofs for it, and a verifier replays them.
func (e Extent) Read(named []uint32, read RangeReader) (*Rules, error) {
	r := rulesReader{
		read: read, joint: map[string][]value.Datum{}, seen: map[uint32]catalog.Object{},
		extent: e, byID: map[uint32]*definition{},
	}
	r.history, r.roles = r.systemTable("weir_definitions"), r.systemTable("weir_joint_roles")
	r.reach(named)
	for i := 0; i < len(r.found); i++ {
		r.reachSource(r.found[i])
	}
	r.reachStored()
	indirect := r.indirect()
	r.followEarlier()
	slices.SortFunc(r.found, func(a, b *definition) int { return cmp.Compare(a.id, b.id) })
	for _, d := range r.found {
		d.Unknown = r.lostSource(d) || d.Unknown
	}
	out, hash := &Rules{reached: r.seen}, sha256.New()
	hash.Write([]byte("weir/rules/1"))
	for _, d := range r.found {
		meaning, decides := d.meaning(indirect[d.id])
		hash.Write(meaning)
		if d.Decides = decides; d.isJointTable() && e >= Writers {
			d.Writers = r.writers(d.object.Relation)
		}
		out.LacksWriters = out.LacksWriters || d.isJointTable() && e < Writers
		out.Objects = append(out.Objects, d.Rule)
	}
	hash.Sum(out.Hash[:0])
	return out, r.err
}

// definition is a rule that is being read.
type definition struct {
	Rule
	object catalog.Object // as it is now
	// history and detached are its rows of weir_definitions. changes are those of history that count.
	history, detached, changes [][]value.Datum

	closedBy   []uint32 // the view that closes it now, if any
	generators []uint32 // the functions that its generated columns call
	// embedded is set for a function that only stored expressions reach, and of which they have a
	// copy. The meaning of their relation covers it.
	embedded bool
	span     span
	followed bool // past, and the spans of what it reads, reflect span
	past     earlierFormulas
}

// agreed reports whether a collective owns the object by a vote. The network also gets what a
// member abandons or leaves behind, which must not make a reader refuse the same rules. The history
// then ends with the previous owner, whose input a joint role's script may have changed.
func (d *definition) agreed() bool {
	if !d.Collective() || len(d.Proposals) == 0 {
		return false
	}
	recorded := d.changes[len(d.changes)-1][historyOwner].S
	return d.Former || recorded == d.Owner || d.scriptedBy(recorded)
}

// scriptedBy reports whether a script of a role has changed the object. A joint role that has been
// dropped is known only by that.
func (d *definition) scriptedBy(role string) bool {
	return slices.ContainsFunc(d.changes, func(change []value.Datum) bool {
		return !change[historyProposal].IsNull() && change[historyRole].S == role
	})
}

// meaning returns what a definition adds to the hash, and whether it decides the answer.
func (d *definition) meaning(indirect bool) (_ []byte, decides bool) {
	if d.Former {
		return d.formerMeaning()
	}
	if d.embedded {
		return d.past.superseded, true
	}
	o := d.object
	meaning := o.MeaningToReaders()
	if d.agreed() {
		meaning = o.Meaning()
	}
	return append(meaning[:], d.past.superseded...), o.Relation == nil || !o.Relation.System() &&
		(d.agreed() || d.Formula || !indirect && o.Relation.Kind != catalog.Enum)
}

func (d *definition) isJointTable() bool {
	r := d.object.Relation
	return d.Collective() && d.object.Data() && r.Kind != catalog.Enum && !r.System()
}

// reach adds the named objects and all that they read, in ascending order.
func (r *rulesReader) reach(named []uint32) {
	var objects []catalog.Object
	for i, queue := 0, slices.Sorted(slices.Values(named)); i < len(queue) && r.err == nil; i++ {
		if _, ok := r.seen[queue[i]]; ok {
			continue
		}
		o := r.object(queue[i])
		r.seen[queue[i]] = o
		if queue = append(queue, o.Reads()...); o.Exists() && !o.Derived() {
			objects = append(objects, o)
		}
	}
	slices.SortFunc(objects, func(a, b catalog.Object) int { return cmp.Compare(a.ID(), b.ID()) })
	for i := 0; i < len(objects) && r.err == nil; i++ {
		r.add(r.load(objects[i].ID(), objects[i]))
	}
}

// load reads the owner and the history of an object, which is the zero value if it was dropped.
func (r *rulesReader) load(id uint32, o catalog.Object) *definition {
	d := &definition{object: o, Rule: Rule{
		Kind: o.Kind(), Name: o.Named().Name, SQL: o.SQL(), Formula: !o.Data(), id: id,
		Final: o.Relation.Final(),
	}}
	if o.Exists() {
		r.setOwner(d, o.Owner())
	}
	for _, change := range r.rows(r.history, value.NewInt8(int64(id))) {
		if change[historyChange].S == "detach" {
			d.detached = append(d.detached, change)
		} else {
			d.history = append(d.history, change)
		}
	}
	if d.changes = d.history; !o.Exists() && len(d.history) > 0 {
		d.Kind = d.history[0][historyKind].S
		d.Formula = !slices.Contains([]string{"stream", "table", "type", "domain"}, d.Kind)
	}
	return d
}

func (r *rulesReader) add(d *definition) { r.found, r.byID[d.id] = append(r.found, d), d }

func (r *rulesReader) setOwner(d *definition, owner string) {
	d.Owner, d.Network, d.Members, d.Approvals = owner, owner == r.history.Owner, nil, 0
	if role := r.jointRole(r.roles, owner); role != nil {
		d.Members, d.Approvals = textsOf(role[1]), int(role[2].I)
	}
}

// indirect returns the objects that another one reads.
func (r *rulesReader) indirect() map[uint32]bool {
	indirect := map[uint32]bool{}
	for _, d := range r.found {
		for _, id := range d.object.Reads() {
			if indirect[id] = true; r.seen[id].Derived() {
				indirect[r.seen[id].Relation.Of] = true
			}
		}
	}
	return indirect
}

func textsOf(array value.Datum) (list []string) {
	if array.IsNull() {
		return nil
	}
	for _, e := range value.ArrayElems(array) {
		list = append(list, e.S)
	}
	return list
}

var catalogUnit = units.System(units.KindCatalog)

// rulesReader decodes what Read reads. After the first error, it finds nothing.
type rulesReader struct {
	read  RangeReader
	err   error
	joint map[string][]value.Datum // rows of weir_joint_roles by owner, nil for others

	extent         Extent
	history, roles *catalog.Relation
	seen           map[uint32]catalog.Object // what the present formulas reach
	byID           map[uint32]*definition
	found          []*definition
	access         *access // nil until writers are read
}

func (r *rulesReader) entries(u proof.Unit, lo, hi []byte) (out []proof.Entry) {
	if r.err == nil {
		out, r.err = r.read(u, lo, hi)
	}
	return out
}

func (r *rulesReader) object(id uint32) (o catalog.Object) {
	for _, kind := range []catalog.LeafKind{catalog.LeafDefinition, catalog.LeafFunction} {
		leaf := r.entries(catalogUnit, units.CatalogKey(id, kind), units.CatalogKey(id, kind+1))
		switch {
		case len(leaf) == 0:
			continue
		case kind == catalog.LeafFunction:
			o.Function, r.err = catalog.DecodeFunction(leaf[0].Value)
		default:
			o.Relation, r.err = catalog.DecodeDefinition(leaf[0].Value)
		}
		break
	}
	return o
}

// relation returns the relation that has a name, or nil.
func (r *rulesReader) relation(name catalog.Name) *catalog.Relation {
	lo, hi := units.NameRange(units.RelationNames, name)
	for _, e := range r.entries(catalogUnit, lo, hi) {
		if o := r.object(binary.BigEndian.Uint32(e.Key[len(e.Key)-4:])); o.Relation != nil {
			return o.Relation
		}
	}
	return nil
}

func (r *rulesReader) systemTable(name string) *catalog.Relation {
	table := r.relation(catalog.Name{Name: name})
	if table == nil {
		r.err = cmp.Or(r.err, errors.New("the network has no table "+name))
	}
	return table
}

// rows returns the rows of a table whose key begins with a value.
func (r *rulesReader) rows(table *catalog.Relation, first value.Datum) (out [][]value.Datum) {
	lo := row.AppendKeyDatums(nil, []value.Datum{first})
	shape, err := row.NewShape(table.Growth())
	r.err = cmp.Or(r.err, err)
	// No further part of a key begins with 0xff.
	for _, e := range r.entries(units.RowsOf(table), lo, append(slices.Clone(lo), 0xff)) {
		_, vals, err := shape.DecodeEntry(e.Value)
		if r.err = cmp.Or(r.err, err); r.err == nil {
			out = append(out, vals)
		}
	}
	return out
}

func (r *rulesReader) jointRole(table *catalog.Relation, name string) []value.Datum {
	if _, known := r.joint[name]; !known {
		r.joint[name] = nil
		for _, role := range r.rows(table, value.NewText(name)) {
			r.joint[name] = role
		}
	}
	return r.joint[name]
}
