package pgcatalog

import (
	"cmp"
	"slices"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
)

// constraint describes a constraint of a relation, for pg_constraint and information_schema.
type constraint struct {
	id      int
	of      *catalog.Relation
	name    string
	kind    string // as in pg_constraint.contype: p, u, x, f, c, or t for a trigger
	columns []int  // the constrained columns, or those that a CHECK mentions
	index   int    // the OID of the supporting index
	check   string // the CHECK condition, in parentheses
	comment string // precedes it in a dump; see settingsComment
	// separate makes pg_dump add the CHECK with a statement of its own, as if it were not validated.
	separate bool
	notValid bool
	implicit bool   // the CHECK comes with a generated column of a stream
	excludes string // an EXCLUDE constraint, without its timing

	deferrable, deferred bool

	parent             *catalog.Relation // the referenced table of a foreign key
	referenced         []int             // the referenced columns
	onUpdate, onDelete string            // action codes: a, r, c, n or d
	set                []int             // the columns that ON DELETE sets; empty means all
	full               bool              // MATCH FULL

	nullsEqual bool // NULLS NOT DISTINCT
}

// constraintIDsPerRelation is the number of constraint OIDs reserved for each relation.
const constraintIDsPerRelation = 1 << 8

func (t *tables) eachConstraint(visit func(constraint)) {
	t.eachDomainConstraint(visit)
	for _, r := range t.relations() {
		n := int(r.ID) * constraintIDsPerRelation
		if t.keyed(r) {
			visit(constraint{
				id: n, of: r, name: catalog.KeyName(r), kind: "p", columns: r.Key,
				index: keyIndex + int(r.ID),
			})
		}
		names := bind.CheckNames(r)
		for i, c := range t.checks(r) {
			comment, separate := t.checkSettings(r, c)
			visit(constraint{
				id: n + i + 1, of: r, name: cmp.Or(names[c.Name], c.Name), kind: "c",
				check: checkText(t.alongPath(), r, c), comment: comment, separate: separate,
				columns: checkColumns(c.Expr), notValid: c.NotValid, implicit: verifiesGenerated(r, c),
			})
		}
		for _, u := range r.Uniques {
			if u.Index {
				continue
			}
			c := constraint{
				id: int(u.ID) * constraintIDsPerRelation, of: r, name: u.Name, kind: "u", columns: u.Columns,
				index: int(u.ID), nullsEqual: u.NullsNotDistinct,
			}
			if u.Primary {
				c.kind = "p"
			}
			if u.Excludes() {
				c.kind, c.columns, c.excludes = "x", nil, ExclusionText(t.alongPath(), r, &u)
				for _, k := range u.Keys {
					c.columns = append(c.columns, k.Column)
				}
			}
			c.setTiming(u.Timing)
			visit(c)
		}
		for _, f := range r.References {
			c := constraint{
				id: int(f.ID) * constraintIDsPerRelation, of: r, name: f.Name, kind: "f", columns: f.Columns,
				parent: t.Catalog().ByID(f.Parent), referenced: f.To, full: f.Full, set: f.Set,
				onUpdate: string(rune(f.OnUpdate)), onDelete: string(rune(f.OnDelete)), notValid: f.NotValid,
			}
			c.index = t.uniqueIndex(c.parent, f.To)
			c.setTiming(f.Timing)
			visit(c)
		}
		for _, g := range triggersOf(r) {
			if c := (constraint{id: g.id, of: r, name: g.Name, kind: "t"}); g.Constraint {
				c.setTiming(g.Timing)
				visit(c)
			}
		}
	}
}

// uniqueIndex returns the OID of the index that makes the given columns of r unique.
func (t *tables) uniqueIndex(r *catalog.Relation, columns []int) int {
	columns = sorted(columns)
	if t.keyed(r) && slices.Equal(sorted(r.Key), columns) {
		return keyIndex + int(r.ID)
	}
	for _, x := range t.Catalog().Indexes(r.ID) {
		u := r.UniqueBy(x.ID)
		if u != nil && u.OnColumns() && r.Condition(x) == nil &&
			slices.Equal(sorted(u.Columns), columns) {
			return int(x.ID)
		}
	}
	return 0
}

func (c *constraint) setTiming(at catalog.Timing) {
	c.deferrable, c.deferred = at != catalog.Immediate, at == catalog.InitiallyDeferred
}

// constraints returns the rows of pg_constraint.
func (t *tables) constraints() (out []row) {
	t.eachConstraint(func(c constraint) {
		line := row{
			"oid": c.id, "conname": c.name, "connamespace": schemaID(c.of.Schema), "contype": c.kind,
			"condeferrable": c.deferrable, "condeferred": c.deferred,
			"convalidated": !c.separate && !c.notValid, "conrelid": int(c.of.ID), "conindid": c.index,
			"conislocal": true, "connoinherit": c.kind != "c",
			"confupdtype": " ", "confdeltype": " ", "confmatchtype": " ",
		}
		if c.of.IsDomain() {
			line["conrelid"], line["contypid"] = 0, typeOID(c.of)
		}
		if len(c.columns) > 0 {
			line["conkey"] = numbers(c.of, c.columns)
		}
		if c.check != "" {
			line["conbin"] = c.check
		}
		if c.parent != nil {
			line["confrelid"], line["confkey"] = int(c.parent.ID), numbers(c.parent, c.referenced)
			line["confupdtype"], line["confdeltype"], line["confmatchtype"] = c.onUpdate, c.onDelete, "s"
			if c.full {
				line["confmatchtype"] = "f"
			}
			if len(c.set) > 0 {
				line["confdelsetcols"] = numbers(c.of, c.set)
			}
		}
		out = append(out, line)
	})
	return out
}

// The SQL keywords for the one-letter codes of pg_constraint.
var (
	constraintKinds = map[string]string{
		"p": "PRIMARY KEY", "u": "UNIQUE", "f": "FOREIGN KEY", "c": "CHECK", "t": "TRIGGER",
	}
	referenceActions = map[string]string{
		"a": "NO ACTION", "r": "RESTRICT", "c": "CASCADE", "n": "SET NULL", "d": "SET DEFAULT",
	}
)

// text returns the constraint in the syntax of ALTER TABLE ... ADD.
func (c *constraint) text(cat *catalog.Catalog) string {
	if c.kind == "c" {
		return "CHECK " + c.comment + enclosed(c.check) + c.validity()
	}
	out := constraintKinds[c.kind] + c.excludes
	if c.nullsEqual {
		out += " NULLS NOT DISTINCT"
	}
	if c.kind != "t" && c.kind != "x" {
		out += " " + Columns(c.of, c.columns)
	}
	if c.parent != nil {
		out += " REFERENCES " + displayName(cat, c.parent, c.parent.Name, cat.Visible(c.parent)) +
			Columns(c.parent, c.referenced)
		if c.full {
			out += " MATCH FULL"
		}
		if c.onUpdate != "a" {
			out += " ON UPDATE " + referenceActions[c.onUpdate]
		}
		if c.onDelete != "a" {
			out += " ON DELETE " + referenceActions[c.onDelete]
			if len(c.set) > 0 {
				out += " " + Columns(c.of, c.set)
			}
		}
	}
	if c.deferrable {
		out += " DEFERRABLE"
	}
	if c.deferred {
		out += " INITIALLY DEFERRED"
	}
	return out + c.validity()
}

func (c *constraint) validity() string {
	if c.notValid {
		return " NOT VALID"
	}
	return ""
}

// doublyParenthesised returns a condition in two pairs of parentheses, as pg_get_constraintdef does
// unless it is asked for the pretty form. ActiveRecord needs both pairs. A condition that was
// restored from a dump has them already.
func doublyParenthesised(condition string) string {
	toks, err := parse.Tokens(condition)
	invariant.Check(err == nil, "a condition does not tokenise: %v", err)
	depth := 0
	for i, t := range toks[:len(toks)-1] {
		if t.Kind == parse.Sign && t.Text == "(" {
			depth++
		}
		if i > 0 && depth < 2 {
			return "(" + condition + ")"
		}
		if t.Kind == parse.Sign && t.Text == ")" {
			depth--
		}
	}
	return condition
}

// constraintRow returns an information_schema row with the columns that identify a constraint.
func (t *tables) constraintRow(c *constraint) row {
	return row{
		"constraint_catalog": t.Database, "constraint_schema": schemaOf(t.Catalog(), c.of),
		"constraint_name": c.name,
	}
}

// withTable adds the columns that identify a table to a row.
func (t *tables) withTable(line row, r *catalog.Relation) row {
	line["table_catalog"], line["table_schema"] = t.Database, schemaOf(t.Catalog(), r)
	line["table_name"] = r.Name
	return line
}

func (t *tables) infoConstraints() (out []row) {
	t.eachConstraint(func(c constraint) {
		if c.kind == "t" || c.kind == "x" || c.of.IsDomain() {
			return
		}
		line := t.withTable(t.constraintRow(&c), c.of)
		line["constraint_type"], line["enforced"] = constraintKinds[c.kind], "YES"
		line["is_deferrable"], line["initially_deferred"] = yesNo[c.deferrable], yesNo[c.deferred]
		if c.kind == "u" {
			line["nulls_distinct"] = yesNo[!c.nullsEqual]
		}
		out = append(out, line)
	})
	return out
}

var yesNo = map[bool]string{true: "YES", false: "NO"}

func (t *tables) infoKeyColumns() (out []row) {
	t.eachConstraint(func(c constraint) {
		for n, i := range c.columns {
			if c.kind == "c" || c.kind == "x" {
				return
			}
			line := t.withTable(t.constraintRow(&c), c.of)
			line["column_name"], line["ordinal_position"] = c.of.Columns[i].Name, n+1
			if c.parent != nil {
				line["position_in_unique_constraint"] = slices.Index(referencedKey(&c), c.referenced[n]) + 1
			}
			out = append(out, line)
		}
	})
	return out
}

// referencedKey returns the columns that a foreign key references, in the order of their own key.
func referencedKey(c *constraint) []int {
	keys := [][]int{c.parent.Key}
	for _, u := range c.parent.Uniques {
		keys = append(keys, u.Columns)
	}
	for _, key := range keys {
		if slices.Equal(sorted(key), sorted(c.referenced)) {
			return key
		}
	}
	return c.referenced
}

func (t *tables) infoChecks() (out []row) {
	t.eachConstraint(func(c constraint) {
		if c.kind == "c" {
			line := t.constraintRow(&c)
			line["check_clause"] = c.check
			out = append(out, line)
		}
	})
	return out
}

// infoReferences returns the rows of referential_constraints. Each names the unique constraint on
// the referenced columns.
func (t *tables) infoReferences() (out []row) {
	var all []constraint
	t.eachConstraint(func(c constraint) { all = append(all, c) })
	for _, c := range all {
		if c.parent == nil {
			continue
		}
		line := t.constraintRow(&c)
		line["match_option"] = map[bool]string{true: "FULL", false: "NONE"}[c.full]
		line["update_rule"] = referenceActions[c.onUpdate]
		line["delete_rule"] = referenceActions[c.onDelete]
		for _, u := range all {
			if u.of == c.parent && (u.kind == "p" || u.kind == "u") &&
				slices.Equal(sorted(u.columns), sorted(c.referenced)) {
				line["unique_constraint_catalog"] = t.Database
				line["unique_constraint_schema"] = schemaOf(t.Catalog(), u.of)
				line["unique_constraint_name"] = u.name
				break
			}
		}
		out = append(out, line)
	}
	return out
}

func sorted(columns []int) []int {
	out := slices.Clone(columns)
	slices.Sort(out)
	return out
}

// infoUsage returns the rows of constraint_column_usage. For a foreign key they list the referenced
// columns.
func (t *tables) infoUsage() (out []row) {
	t.eachConstraint(func(c constraint) {
		if c.kind == "x" {
			return
		}
		of, columns := c.of, c.columns
		if c.parent != nil {
			of, columns = c.parent, c.referenced
		}
		for _, i := range columns {
			line := t.withTable(t.constraintRow(&c), of)
			line["column_name"] = of.Columns[i].Name
			out = append(out, line)
		}
	})
	return out
}

// checkColumns returns the columns that an encoded CHECK condition refers to, in ascending order.
func checkColumns(condition []byte) (out []int) {
	e, _, err := expr.DecodeExpr(condition)
	invariant.Check(err == nil, "a condition does not decode: %v", err)
	expr.Walk(e, func(e expr.Expr) bool {
		if c, ok := e.(expr.Column); ok && !slices.Contains(out, c.Index) {
			out = append(out, c.Index)
		}
		return true
	})
	slices.Sort(out)
	return out
}
