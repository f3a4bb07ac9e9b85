package rules

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"slices"

	"weir/app/units"
	"weir/ledger/proof"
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
	// Proposals lists those that have changed it since it got its text or its owner. Approvers are the
	// organisations that approved all of these, and there are none if any change had no proposal.
	Proposals []int64
	Approvers []string
}

// Collective reports whether the owner acts only by vote.
func (r *Rule) Collective() bool { return r.Network || len(r.Members) > 0 }

// agreed reports whether a collective owns the object by a vote. The network also gets what a
// member abandons or leaves behind, which must not make a reader refuse the same rules.
func (r *Rule) agreed() bool { return r.Collective() && len(r.Proposals) > 0 }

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

// Read reads the rules behind the objects that a query units. Its sequence of reads depends on
// nothing but their results, so a prover records proofs for it, and a verifier replays them.
func Read(named []uint32, read RangeReader) (*Rules, error) {
	r := rulesReader{read: read, joint: map[string][]value.Datum{}}
	history, roles := r.systemTable("weir_definitions"), r.systemTable("weir_joint_roles")
	objects, indirect := r.reach(named)
	out, hash := &Rules{}, sha256.New()
	hash.Write([]byte("weir/rules/1"))
	for _, o := range objects {
		if r.err != nil {
			break
		}
		rule := Rule{
			Kind: o.Kind(), Name: o.Named().Name, Owner: o.Owner(), SQL: o.SQL(), Formula: !o.Data(),
			Network: o.Owner() == history.Owner,
		}
		if role := r.jointRole(roles, rule.Owner); role != nil {
			rule.Members, rule.Approvals = textsOf(role[1]), int(role[2].I)
		}
		rule.setHistory(o, r.rows(history, value.NewInt8(int64(o.ID()))))
		rule.Decides = o.Relation == nil || !o.Relation.System() &&
			(rule.agreed() || rule.Formula || !indirect[o.ID()] && o.Relation.Kind != catalog.Enum)
		meaning := o.MeaningToReaders()
		if rule.agreed() {
			meaning = o.Meaning()
		}
		hash.Write(meaning[:])
		out.Objects = append(out.Objects, rule)
	}
	hash.Sum(out.Hash[:0])
	return out, r.err
}

// reach returns the named objects and all that they read, in ascending order. indirect has those
// that another of them reads.
func (r *rulesReader) reach(named []uint32) (objects []catalog.Object, indirect map[uint32]bool) {
	seen := map[uint32]catalog.Object{}
	for i, queue := 0, slices.Sorted(slices.Values(named)); i < len(queue) && r.err == nil; i++ {
		if _, ok := seen[queue[i]]; ok {
			continue
		}
		o := r.object(queue[i])
		seen[queue[i]] = o
		if queue = append(queue, o.Reads()...); o.Exists() && !o.Derived() {
			objects = append(objects, o)
		}
	}
	slices.SortFunc(objects, func(a, b catalog.Object) int { return cmp.Compare(a.ID(), b.ID()) })
	indirect = map[uint32]bool{}
	for _, o := range objects {
		for _, id := range o.Reads() {
			if indirect[id] = true; seen[id].Derived() {
				indirect[seen[id].Relation.Of] = true
			}
		}
	}
	return objects, indirect
}

// The columns of weir_definitions that setHistory reads.
const (
	historyHeight, historySchema, historyOwner, historyChange = 1, 4, 6, 7
	historyMeaning, historyProposal, historyApprovers         = 9, 12, 13
)

// setHistory finds the changes that have led to the rule's definition, among its rows of
// weir_definitions.
func (r *Rule) setHistory(o catalog.Object, rows [][]value.Datum) {
	// The last rows can be about a query that has not replaced the view's yet. Other objects change
	// at once, but some also without a statement, as when training ends.
	meaning := o.Meaning()
	for o.Relation != nil && o.Relation.Kind == catalog.View && len(rows) > 0 &&
		rows[len(rows)-1][historyMeaning].S != hex.EncodeToString(meaning[:]) {
		rows = rows[:len(rows)-1]
	}
	for i, change := range slices.Backward(rows) {
		approvers := textsOf(change[historyApprovers])
		if i == len(rows)-1 {
			r.Schema, r.Height, r.Approvers = change[historySchema].S, change[historyHeight].I, approvers
		}
		r.Approvers = slices.DeleteFunc(r.Approvers, func(org string) bool {
			return !slices.Contains(approvers, org)
		})
		if p := change[historyProposal]; !p.IsNull() && !slices.Contains(r.Proposals, p.I) {
			r.Proposals = slices.Insert(r.Proposals, 0, p.I)
		}
		handedOver := i > 0 && rows[i-1][historyOwner].S != change[historyOwner].S
		if handedOver || change[historyChange].S != "alter" {
			break
		}
	}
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

func (r *rulesReader) systemTable(name string) *catalog.Relation {
	lo, hi := units.NameRange(units.RelationNames, catalog.Name{Name: name})
	for _, e := range r.entries(catalogUnit, lo, hi) {
		if o := r.object(binary.BigEndian.Uint32(e.Key[len(e.Key)-4:])); o.Relation != nil {
			return o.Relation
		}
	}
	r.err = cmp.Or(r.err, errors.New("the network has no table "+name))
	return nil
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
