package writeset

import (
	"cmp"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/schema"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// Refusal returns err as a *tx.Reject. Reading replicated state from memory cannot fail, so any
// other error is a broken invariant.
func Refusal(err error) *tx.Reject {
	if err == nil {
		return nil
	}
	rej := tx.AsReject(err)
	invariant.Check(rej != nil, "replicated state cannot be read: %v", err)
	return rej
}

// TargetUnderPolicies returns the table that a statement writes to, after checking the role's
// privilege p. The caller must apply the table's policies.
func (s *State) TargetUnderPolicies(id uint32, p sql.Privilege) (*replicated.Relation, *tx.Reject) {
	return s.TargetColumns(id, p, Access{})
}

// TargetColumns is like TargetUnderPolicies, but also accepts privileges on the columns in a.
func (s *State) TargetColumns(id uint32, p sql.Privilege, a Access) (
	*replicated.Relation, *tx.Reject,
) {
	rel := s.Relation(id)
	if rel == nil {
		return nil, tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist", id)
	}
	if s.session && catalog.IsTemporary(id) {
		return rel, nil
	}
	if rel.Def.Linked() {
		return nil, ReadOnlyLink(rel.Def)
	}
	role, rej := s.passViews(p, a)
	if rej == nil {
		rej = cmp.Or(s.mayWrite(rel.Def, role, p, a), s.confineViews(rel.Def, a.Through),
			s.CheckAppendOnly(rel.Def, p == sql.PrivInsert))
	}
	if rej == nil && (p == sql.PrivInsert || p == sql.PrivUpdate) {
		rej = s.mayCallDefaults(rel.Def)
	}
	if rej == nil {
		rej = s.noteTarget(rel.Def)
	}
	if rej != nil {
		return nil, rej
	}
	if s.guardTarget(rel.Def); p != sql.PrivInsert { // the row count reveals which rows match
		return rel, s.MayReadTarget(id, a)
	}
	return rel, nil
}

// mayWrite checks that a role has the privilege p on a relation, and that the running code may use
// it.
func (s *State) mayWrite(def *catalog.Relation, role string, p sql.Privilege, a Access) *tx.Reject {
	known := s.rights()
	write := permit{Reading: plan.Reading{Relation: def.ID, By: role}, right: members.RightOf(p)}
	if write.right != 0 && known.permits[write] {
		return s.MayChange(def)
	}
	if rej := s.MayUse(def.ID, role); rej != nil {
		return rej
	}
	may, err := auth.May(s.System(units.KindAuth), def.ID, role, write.right)
	if rej := Refusal(err); rej != nil {
		return rej
	}
	if may && write.right != 0 && known.permits != nil {
		known.permits[write] = true
	}
	if !may && !s.mayWriteColumns(def, role, members.RightOf(p), a) {
		return tx.RejectSQL("42501", "permission denied for "+def.Name)
	}
	return s.MayChange(def)
}

// MayUse checks that a role has USAGE on the schema of an object.
func (s *State) MayUse(id uint32, role string) *tx.Reject {
	r := sysunits.Readers{Catalog: s.Catalog(), Grants: s.System(units.KindAuth)}
	return Refusal(r.CheckUsage(id, role))
}

// ReadOnlyLink rejects a change to a relation whose rows only imports may write.
func ReadOnlyLink(def *catalog.Relation) *tx.Reject {
	return tx.RejectSQL("42809", "cannot change "+txt.Quote(def.Name)+
		": its rows and columns come from another network")
}

// MayRead rejects a query over relations that the role may not read.
func (s *State) MayRead(p plan.Node) *tx.Reject {
	if s.legacyRights() {
		return s.mayRead(plan.UnmergedReadings(p))
	}
	return s.mayRead(plan.Readings(p))
}

// legacyRights reports whether a block checks fewer privileges. Sessions always check them all.
func (s *State) legacyRights() bool {
	return s.X.Rules.Has(legacy.ViewsBypassPrivileges) && !s.session
}

// Readers returns a checker of SELECT privileges over cat, with the transaction's grants.
func (s *State) Readers(cat *catalog.Catalog) *sysunits.Readers {
	return &sysunits.Readers{
		Catalog: cat, Grants: s.System(units.KindAuth), OpenErrors: s.legacyRights(),
		ImpliedLate:      s.X.Rules.Supports(feature.LateRowCounts),
		OpenSystemTables: s.X.Rules.Has(legacy.EverybodyReadsScripts) && !s.session,
	}
}

// rightsPerUnit is the number of relations whose privileges can be looked up per unit of work.
const rightsPerUnit = 10

// payRights charges the transaction for the privilege lookups of r.
func (s *State) payRights(r *sysunits.Readers) {
	if !s.X.Rules.Has(legacy.ViewsBypassPrivileges) {
		s.Budget.Take(r.Visited / rightsPerUnit)
	}
}

// Conceal removes a table's values from the rejection of one of its rows unless the role may read
// the table, as PostgreSQL does. Messages are not hashed, so this applies in all versions and is
// not charged.
func (s *State) Conceal(def *catalog.Relation, rej *tx.Reject) *tx.Reject {
	if rej != nil && s.code.used != nil { // a foreign key may have led there
		s.code.used[def.ID] = true
	}
	if rej == nil || s.Reads(def) {
		return rej
	}
	out := *rej
	if out.Detail = ""; strings.HasPrefix(rej.SQLState, "22") { // data errors can quote operands
		out.Message = "an expression fails for a row of relation " + txt.Quote(def.Name)
		out.Hint = "Roles with SELECT on the relation see the full message."
	}
	return &out
}

// Reads reports whether the role may read all rows of a table.
func (s *State) Reads(def *catalog.Relation) bool {
	if !s.X.Rules.Supports(feature.ReadRights) || s.Member.Network ||
		s.session && catalog.IsTemporary(def.ID) {
		return true
	}
	may, err := auth.MayRead(s.System(units.KindAuth), def.ID, def.Owner, s.Member.Role)
	return may && err == nil && s.Restricting(def.ID, s.Member.Role) == nil &&
		s.MayUse(def.ID, s.Member.Role) == nil
}

// MayReadAll returns a rejection unless the role may read all the relations.
func (s *State) MayReadAll(relations ...uint32) *tx.Reject {
	list := make([]plan.Reading, len(relations))
	for i, id := range relations {
		list[i].Relation = id
	}
	return s.mayRead(list)
}

func (s *State) mayRead(relations []plan.Reading) *tx.Reject {
	if !s.X.Rules.Supports(feature.ReadRights) || s.Member.Network {
		return nil
	}
	if s.session {
		relations = slices.DeleteFunc(relations, func(r plan.Reading) bool {
			return catalog.IsTemporary(r.Relation)
		})
	}
	if s.ObserveRead != nil {
		for _, read := range relations {
			s.ObserveRead(read.Relation, s.code.running)
		}
	}
	r := s.Readers(s.Catalog())
	defer s.payRights(r)
	if rej := s.codeMayRead(r, relations); rej != nil {
		return rej
	}
	if s.Member.Session != "" { // Revoked takes the current user to be the signer
		for i := range relations {
			relations[i].By = cmp.Or(relations[i].By, s.Member.Role)
		}
	}
	if s.Revoked != nil && slices.ContainsFunc(relations, s.Revoked) {
		return tx.RejectSQL("40001",
			"could not serialize access due to a concurrent change of privileges or policies")
	}
	return s.check(r, relations)
}

// check is Readers.Check for the current user.
func (s *State) check(r *sysunits.Readers, readings []plan.Reading) *tx.Reject {
	known := s.rights()
	if known.allows(s.Member.Role, readings, r.Customer) {
		r.Visited += int64(len(readings))
		return nil
	}
	rej := Refusal(r.Check(s.Member.Role, readings))
	if rej == nil {
		known.allow(s.Member.Role, readings, r.Customer)
	}
	return rej
}

// MayOwn returns a rejection unless the signer owns the relation.
func (s *State) MayOwn(def *catalog.Relation) *tx.Reject {
	if def.System() {
		return tx.RejectSQL("42501", "permission denied: "+txt.Quote(def.Name)+
			" is a system table")
	}
	owns, err := s.Member.Owns(s.System(units.KindAuth), def.Owner)
	if rej := Refusal(err); rej != nil || owns {
		return rej
	}
	rej := s.NeedsOwner(def.Owner, "must be owner of "+def.Name)
	if def.Kind == catalog.View || def.Kind == catalog.PlainView { // it may be reached by CASCADE
		rej.Detail = "The view is " + s.Catalog().Describe(def) + "."
	}
	return rej
}

// NeedsOwner returns the rejection of a signer that does not act for an owner.
func (s *State) NeedsOwner(owner, message string) *tx.Reject {
	rej := tx.RejectSQL("42501", message)
	rej.Needs = owner
	if s.X.Rules.Supports(feature.JointRoles) && s.Members().Joint().Collective(owner) {
		rej.Hint = joint.HintPropose(owner)
	}
	return rej
}

// MayRefer rejects a foreign key to a table unless the signer owns it or has REFERENCES. The
// privilege is needed because a foreign key prevents deletions.
func (s *State) MayRefer(def *catalog.Relation) *tx.Reject {
	own := s.MayOwn(def)
	if own == nil {
		return nil
	}
	may, err := auth.May(s.System(units.KindAuth), def.ID, s.Member.Role, auth.References)
	if rej := Refusal(err); rej != nil || may && !def.System() {
		return cmp.Or(rej, s.MayUse(def.ID, s.Member.Role))
	}
	rej := tx.RejectSQL("42501", "permission denied for table "+def.Name)
	rej.Hint = "Its owner can GRANT REFERENCES on it."
	return rej
}

// MayStop checks that the role may suspend or resume a view. Not even a vote can resume a view
// whose owner may not read its inputs.
func (s *State) MayStop(def *catalog.Relation, resume bool) *tx.Reject {
	rej := s.Members().MayStop(s.Member, def, resume)
	if rej == nil && !s.Member.Network {
		rej = s.MayOwn(def)
	}
	networks := s.Member.Network && def.Owner == s.Member.Role // the network can read everything
	if rej != nil || !resume || s.X.Rules.Has(legacy.ViewsBypassPrivileges) || networks {
		return rej
	}
	r := s.Readers(s.Catalog().Next())
	defer s.payRights(r)
	return Refusal(r.CheckOwner(r.Catalog.ByID(def.ID)))
}

// MayReplace checks that the role may replace a view's query, which would restart the view.
func (s *State) MayReplace(def *catalog.Relation) *tx.Reject {
	rej := s.MayOwn(def)
	if rej != nil || s.X.Rules.Has(legacy.OwnerLiftsVotedSuspension) {
		return rej
	}
	return s.Members().MayStop(s.Member, def, true)
}

// MayDefine rejects DDL from a role that may not create objects in any schema.
func (s *State) MayDefine() *tx.Reject {
	if rej := s.checkNotGuest(); rej != nil {
		return rej
	}
	rej := Refusal(s.Member.CheckCreate())
	if rej != nil && s.X.Rules.Supports(feature.Schemas) {
		return Refusal(s.Schemas().MayDefine(s.Catalog()))
	}
	return rej
}

// MayLoadModules checks that the network and the role may create functions in WebAssembly.
func (s *State) MayLoadModules() *tx.Reject {
	switch {
	case s.X.Params.Wasm == 0:
		rej := tx.RejectSQL("55000", "functions in WebAssembly are disabled: the parameter wasm is 0")
		rej.Hint = `Enable them with weir vote propose "ALTER SYSTEM SET wasm = 1", or weir dev --wasm.`
		return rej
	case s.Member.Rights&(auth.Govern|auth.Modules) == 0:
		rej := tx.RejectSQL("42501", "permission denied for language wasm")
		rej.Hint = "An organisation can grant it: ALTER ROLE ... SET may_create_wasm = on."
		return rej
	}
	return nil
}

// MayCreate checks that the role may create objects in a schema.
func (s *State) MayCreate(id uint32) *tx.Reject {
	if !s.X.Rules.Supports(feature.Schemas) || s.session && id == catalog.Temporary {
		return nil
	}
	return s.Schemas().MayCreate(s.Catalog(), id)
}

// MakePrivate leaves a new relation or sequence to its owner.
func (s *State) MakePrivate(def *catalog.Relation) {
	switch {
	case def.Schema == catalog.Temporary || def.Kind == catalog.Enum:
	case !s.X.Rules.Has(legacy.NewObjectsArePublic):
		s.makePrivate(def.ID)
	case (def.Kind == catalog.View || def.Kind == catalog.PlainView) &&
		!s.X.Rules.Has(legacy.ViewsBypassPrivileges):
		auth.InheritReaders(s.System(units.KindAuth), def.ID)
	}
}

// MakeModelPrivate is MakePrivate for a model.
func (s *State) MakeModelPrivate(f *catalog.Function) {
	if !s.X.Rules.Has(legacy.NewObjectsArePublic) {
		s.makePrivate(f.ID)
	}
}

func (s *State) makePrivate(id uint32) {
	auth.MakePrivate(s.System(units.KindAuth), id)
	auth.ShareWithMembers(s.System(units.KindAuth), id)
}

// GrantOwner grants the owner of a relation all privileges on it.
func (s *State) GrantOwner(def *catalog.Relation) *tx.Reject {
	if s.session && def.Schema == catalog.Temporary {
		return nil
	}
	roles := s.System(units.KindAuth)
	_, err := auth.AddGrant(roles, def.ID, def.Owner, auth.Owner, nil, s.X.TxLimits())
	return Refusal(err)
}

// Schemas returns the view of the state that package schema uses.
func (s *State) Schemas() *schema.Network {
	n := &schema.Network{Roles: s.System(units.KindAuth), Member: s.Member}
	if def := s.X.Catalog.Lookup(members.Orgs.Name); def != nil {
		n.System = def.Owner
		for _, org := range s.Members().Rows(&members.Orgs) {
			if org[1].S == members.Member {
				n.Orgs = append(n.Orgs, org[0].S)
			} else if org[1].S != members.Absent {
				n.Left = append(n.Left, org[0].S)
			}
		}
	}
	return n
}
