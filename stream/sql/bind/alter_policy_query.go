package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
)

// clause binds the condition after the keyword USING or CHECK. It is stored as an expression if its
// value depends only on the row and the caller, and otherwise as a query.
func (p *policies) clause(n ast.Node, keyword string) ([]byte, *catalog.PolicyQuery, error) {
	info, callsUDF, runsBlobs := p.b.info, p.b.callsUDF, p.b.runsBlobs
	code, err := p.condition(n)
	if err == nil || !p.b.rules.Supports(feature.PolicyQueries) ||
		p.b.asError(err).SQLState != stateUnsupported {
		return code, nil, err
	}
	p.b.info, p.b.callsUDF, p.b.runsBlobs = info, callsUDF, runsBlobs
	q, err := p.query(clauseText(p.b.raw.Canonical, keyword))
	return nil, q, err
}

// clauseText returns the parenthesised text after a keyword of CREATE POLICY or ALTER POLICY.
func clauseText(statement, keyword string) string {
	toks, _ := parse.Tokens(statement)
	depth, start := 0, 0
	for i, t := range toks {
		switch {
		case t.Kind != parse.Sign:
		case t.Text == "(":
			if depth++; depth == 1 && toks[i-1].Kind == parse.Word && toks[i-1].Text == keyword {
				start = t.Start
			}
		case t.Text == ")":
			if depth--; depth == 0 && start > 0 {
				return statement[start:t.End]
			}
		}
	}
	return ""
}

// query checks the text of a condition, and records what its names resolve to.
func (p *policies) query(condition string) (*catalog.PolicyQuery, error) {
	b := p.b
	name := parse.QuoteIdent(b.catalog.SchemaName(p.old.Schema)) + "." + parse.QuoteIdent(p.old.Name)
	text := "SELECT TRUE FROM " + name + " WHERE " + condition
	raw, err := b.parsePolicyQuery(text)
	if err != nil {
		return nil, err
	}
	var sub *binder
	for again := true; again; again = len(sub.missingMarkers) > 0 && sub.markers == nil {
		next := b.bodyBinder(raw)
		next.inPlainView, next.inPolicy = true, true
		if sub != nil { // whole-row references need marker columns
			next.markers = sub.missingMarkers
		}
		sub = next
		_, err = sub.policyCondition(raw, &space{}, &expansion{function: &catalog.Function{}})
	}
	switch {
	case err != nil:
		return nil, err
	case sub.runsBlobs:
		return nil, b.unsupported(0, "a model or module in a policy is", "Call it in a view.")
	}
	names := sub.info.Bindings
	for _, id := range sub.info.Views { // a literal can have an enum type without naming it
		if r := b.catalog.ByID(id); r != nil && r.Kind == catalog.Enum {
			names = append(names, catalog.Binding{Class: catalog.ClassType, ID: id})
		}
	}
	if slices.ContainsFunc(names, func(o catalog.Binding) bool { return catalog.IsTemporary(o.ID) }) {
		return nil, b.unsupported(0, "a temporary relation in such a policy is",
			"Use a permanent table.")
	}
	for _, o := range names { // validators do not have these
		if f := b.catalog.FunctionByID(o.ID); f != nil && f.SQL == "" {
			return nil, b.unsupported(0, "the function "+f.Name+" in a policy is",
				"Call a built-in or user-defined function, which validators have too.")
		}
	}
	if err := b.checkPolicyCallees(names); err != nil {
		return nil, err
	}
	q := &catalog.PolicyQuery{SQL: text, Options: sub.withBindings(nil, names)}
	// Planning finds the subqueries that cannot be decorrelated.
	_, err = PolicyColumns(q, b.catalog, b.bodyOptions(), b.rewriter)
	return q, err
}
