package pgcatalog

import (
	"fmt"
	"slices"
	"strings"

	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/policy"
	"weir/stream/sql/bind"
)

const firstPolicy = 7 << 29 // the OID of the first row of pg_policy

// policyText returns the SQL of an expression of a policy, or nil if there is none.
func (t *tables) policyText(r *catalog.Relation, code []byte, q *catalog.PolicyQuery) any {
	if q != nil {
		return deparse.Policy(q, t.Catalog(), t.Path)
	}
	if len(code) == 0 {
		return nil
	}
	return bind.StoredSQL(t.alongPath(), r, policy.Decode(code))
}

func policyKind(p catalog.Policy) string {
	if p.Restrictive {
		return "RESTRICTIVE"
	}
	return "PERMISSIVE"
}

func policyRoles(p catalog.Policy) []string {
	if len(p.Roles) == 0 {
		return []string{"public"}
	}
	return p.Roles
}

// policies returns the rows of pg_policy. A role that has been dropped is omitted, and so is a
// policy that names no other.
func (t *tables) policies() (out []row) {
	for _, r := range t.Catalog().All() {
		for _, p := range t.livePolicies(r) {
			roles := make([]int, max(1, len(p.Roles))) // 0 is PUBLIC
			for i, name := range p.Roles {
				roles[i] = t.owner(name)
			}
			out = append(out, row{
				"oid": firstPolicy + len(out), "polname": p.Name, "polrelid": int(r.ID),
				"polcmd": string(rune(p.Command)), "polpermissive": !p.Restrictive, "polroles": roles,
				"polqual":      t.policyText(r, p.Using, p.UsingQuery),
				"polwithcheck": t.policyText(r, p.Check, p.CheckQuery),
			})
		}
	}
	return out
}

// livePolicies returns the policies of a relation without the roles that have been dropped.
func (t *tables) livePolicies(r *catalog.Relation) (out []catalog.Policy) {
	for _, p := range r.RowSecurity().Policies {
		public := len(p.Roles) == 0
		p.Roles = slices.DeleteFunc(p.Roles, func(name string) bool {
			return !slices.Contains(t.roles(), name)
		})
		if public || len(p.Roles) > 0 {
			out = append(out, p)
		}
	}
	return out
}

// policyRows returns the rows of pg_policies.
func (t *tables) policyRows() (out []row) {
	for _, r := range t.Catalog().All() {
		for _, p := range r.RowSecurity().Policies {
			out = append(out, row{
				"schemaname": schemaOf(t.Catalog(), r), "tablename": r.Name, "policyname": p.Name,
				"permissive": policyKind(p), "roles": policyRoles(p), "cmd": p.Command.String(),
				"qual":       t.policyText(r, p.Using, p.UsingQuery),
				"with_check": t.policyText(r, p.Check, p.CheckQuery),
			})
		}
	}
	return out
}

// dumpedSecurity returns the statements for the policies of a view and for the option blinded,
// which pg_dump cannot derive from the catalogs.
func (t *tables) dumpedSecurity(r *catalog.Relation) (list []string) {
	name := t.qualified(r)
	if r.Kind == catalog.View || r.Kind == catalog.PlainView {
		if r.ActivePolicies() != "" {
			list = append(list, "ALTER TABLE "+name+" ENABLE ROW LEVEL SECURITY;")
		}
		if r.ForcesPolicies() {
			list = append(list, "ALTER TABLE "+name+" FORCE ROW LEVEL SECURITY;")
		}
		for _, p := range t.livePolicies(r) {
			list = append(list, t.createPolicy(r, name, p))
		}
	}
	if r.Blinding() != 0 {
		list = append(list, "ALTER TABLE "+name+" SET (blinded = true);")
	}
	return list
}

func (t *tables) createPolicy(r *catalog.Relation, name string, p catalog.Policy) string {
	var roles []string
	for _, role := range policyRoles(p) {
		roles = append(roles, texts.QuoteIdent(role))
	}
	out := fmt.Sprintf("CREATE POLICY %s ON %s AS %s FOR %s TO %s", texts.QuoteIdent(p.Name), name,
		policyKind(p), p.Command, strings.Join(roles, ", "))
	if len(p.Using) > 0 || p.UsingQuery != nil {
		out += fmt.Sprintf(" USING (%s)", t.policyText(r, p.Using, p.UsingQuery))
	}
	if len(p.Check) > 0 || p.CheckQuery != nil {
		out += fmt.Sprintf(" WITH CHECK (%s)", t.policyText(r, p.Check, p.CheckQuery))
	}
	return out + ";"
}
