package verify

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	names "weir/app/units"
	"weir/client/verify/refusal"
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
	catalog.Object
	Direct bool   // no other of the rules reads it, so only the query does
	Schema string // "" if it has no history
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

// Decides reports whether the definition bears on an answer beyond supplying one party's own rows.
func (r *Rule) Decides() bool {
	if r.Relation == nil {
		return true
	}
	return !r.Relation.System() &&
		(r.agreed() || !r.Data() || r.Direct && r.Relation.Kind != catalog.Enum)
}

// RangeReader returns all entries of a tree from lo to below hi.
type RangeReader func(u proof.Unit, lo, hi []byte) ([]proof.Entry, error)

// ReadRules reads the rules behind the objects that a query names. Its sequence of reads depends on
// nothing but their results, so a prover records proofs for it, and a verifier replays them.
func ReadRules(named []uint32, read RangeReader) (*Rules, error) {
	r := rulesReader{read: read, joint: map[string][]value.Datum{}}
	history, roles := r.systemTable("weir_definitions"), r.systemTable("weir_joint_roles")
	out, seen := &Rules{}, map[uint32]catalog.Object{}
	for i, queue := 0, slices.Sorted(slices.Values(named)); i < len(queue) && r.err == nil; i++ {
		if _, ok := seen[queue[i]]; ok {
			continue
		}
		o := r.object(queue[i])
		seen[queue[i]] = o
		if queue = append(queue, o.Reads()...); o.Exists() && !o.Derived() {
			out.Objects = append(out.Objects, Rule{Object: o})
		}
	}
	slices.SortFunc(out.Objects, func(a, b Rule) int { return cmp.Compare(a.ID(), b.ID()) })
	indirect := map[uint32]bool{}
	for _, rule := range out.Objects {
		for _, id := range rule.Reads() {
			if indirect[id] = true; seen[id].Derived() {
				indirect[seen[id].Relation.Of] = true
			}
		}
	}
	hash := sha256.New()
	hash.Write([]byte("weir/rules/1"))
	for i := 0; i < len(out.Objects) && r.err == nil; i++ {
		rule := &out.Objects[i]
		rule.Direct, rule.Network = !indirect[rule.ID()], rule.Owner() == history.Owner
		if role := r.jointRole(roles, rule.Owner()); role != nil {
			rule.Members, rule.Approvals = textsOf(role[1]), int(role[2].I)
		}
		rule.setHistory(r.rows(history, value.NewInt8(int64(rule.ID()))))
		meaning := rule.MeaningToReaders()
		if rule.agreed() {
			meaning = rule.Meaning()
		}
		hash.Write(meaning[:])
	}
	hash.Sum(out.Hash[:0])
	return out, r.err
}

// The columns of weir_definitions that setHistory reads.
const (
	historyHeight, historySchema, historyOwner, historyChange = 1, 4, 6, 7
	historyMeaning, historyProposal, historyApprovers         = 9, 12, 13
)

// setHistory finds the changes that have led to the rule's definition, among its rows of
// weir_definitions.
func (r *Rule) setHistory(rows [][]value.Datum) {
	// The last rows can be about a query that has not replaced the view's yet. Other objects change
	// at once, but some also without a statement, as when training ends.
	meaning := r.Meaning()
	for r.Relation != nil && r.Relation.Kind == catalog.View && len(rows) > 0 &&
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

// rulesReader decodes what ReadRules reads. After the first error, it finds nothing.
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
		leaf := r.entries(CatalogUnit(), names.CatalogKey(id, kind), names.CatalogKey(id, kind+1))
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
	lo, hi := RelationRange(catalog.Name{Name: name})
	for _, e := range r.entries(CatalogUnit(), lo, hi) {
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
	decode, err := EntryDecoder(table)
	r.err = cmp.Or(r.err, err)
	// No further part of a key begins with 0xff.
	for _, e := range r.entries(names.RowsOf(table), lo, append(slices.Clone(lo), 0xff)) {
		_, vals, err := decode(e.Value)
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

// Demand is what a reader requires of the rules behind an answer. The zero value accepts all.
type Demand struct {
	// Hashes lists the acceptable values of Rules.Hash, in hexadecimal.
	Hashes []string
	// ApprovedBy lists organisations that must each own, or have approved, every deciding definition.
	ApprovedBy []string
}

// Empty reports whether d accepts all rules.
func (d Demand) Empty() bool { return len(d.Hashes)+len(d.ApprovedBy) == 0 }

// Check returns a refusal unless the rules meet the demand. They are nil if a file has none.
func (d Demand) Check(rules *Rules) error {
	if d.Empty() {
		return nil
	}
	if rules == nil {
		return refusal.New(refusal.Rules, "the file does not prove the definitions behind its answer, "+
			"which needs protocol version 4")
	}
	// Any one hash suffices, so one that is meant for the source of a link would be ignored.
	for _, entry := range slices.Concat(d.Hashes, d.ApprovedBy) {
		if server, _, linked := strings.Cut(entry, "/"); linked {
			return refusal.New(refusal.Rules,
				"the file does not prove the definitions behind the link to %q", server)
		}
	}
	hash := hex.EncodeToString(rules.Hash[:])
	if len(d.Hashes) > 0 &&
		!slices.ContainsFunc(d.Hashes, func(h string) bool { return strings.EqualFold(h, hash) }) {
		return refusal.New(refusal.Rules, "the answer rests on other definitions, with the hash %s", hash)
	}
	for _, org := range d.ApprovedBy {
		deciding := 0
		for i := range rules.Objects {
			r := &rules.Objects[i]
			if !r.Decides() {
				continue
			}
			if deciding++; r.Owner() != org && !slices.Contains(r.Approvers, org) {
				return refusal.New(refusal.Rules, "%s has not approved %s", QuoteName(org), r)
			}
		}
		if deciding == 0 {
			return refusal.New(refusal.Rules, "the answer rests on nothing that %s has approved",
				QuoteName(org))
		}
	}
	return nil
}

// Name returns the name of the object in ASCII, with its schema if that is known.
func (r *Rule) Name() string {
	if r.Schema == "" {
		return QuoteName(r.Named().Name)
	}
	return QuoteName(r.Schema) + "." + QuoteName(r.Named().Name)
}

// String describes the object in a phrase.
func (r *Rule) String() string { return fmt.Sprintf("%s %s", r.Kind(), r.Name()) }
