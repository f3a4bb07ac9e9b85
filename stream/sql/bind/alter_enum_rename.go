package bind

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/substr"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// moveEnum binds ALTER TYPE ... RENAME TO or SET SCHEMA. Exactly one of schema and name is set.
func (b *binder) moveEnum(object ast.Node, schema, name string) (statement.Statement, error) {
	at := b.raw.Offset
	list, ok := object.(*ast.NodeList)
	if !ok {
		return nil, b.errorf(at, stateSyntax, "malformed ALTER TYPE")
	}
	_, written, old, err := b.typeNamed(list)
	if err != nil {
		return nil, err
	}
	if old == nil {
		return nil, b.errorf(at, stateNoObject, "type %q does not exist", written)
	}
	next := *old
	next.SQL = old.SQL + "; " + b.raw.Canonical
	if name != "" {
		next.Name = name
	} else if next.Schema, err = b.creationSchema(schema, at); err != nil {
		return nil, err
	}
	if next.Schema == catalog.Temporary {
		return nil, b.unsupported(at, "moving a type into the temporary schema is",
			"Move it into a permanent schema.")
	}
	if other := b.catalog.Named(next.Named()); other != nil && (other != old || name != "") {
		return nil, b.errorf(at, "42710", "type %q already exists", next.Name)
	}
	if err := b.checkNotInWhen(old.ID, old.Name); err != nil {
		return nil, err
	}
	st := &statement.Alter{What: b.alterTypeTag(), Relation: &next}
	if old.IsDomain() {
		return st, b.followDomain(st, false, true)
	}
	return st, nil
}

// alterTypeTag returns the command tag of a statement that ALTER TYPE and ALTER DOMAIN share.
func (b *binder) alterTypeTag() string {
	if strings.HasPrefix(txt.ToUpper(b.raw.Canonical), "ALTER DOMAIN") {
		return "ALTER DOMAIN"
	}
	return "ALTER TYPE"
}

// relabeling is the renaming of a label of an enum, which follows it into all definitions.
type relabeling struct {
	b        *binder
	enum     *catalog.Relation // the old definition
	from, to string
	// next is the catalog with the new definitions so far.
	next *catalog.Catalog
	// user is the relation that is being changed, and err the first reason why it cannot be.
	user *catalog.Relation
	err  error
}

// renameLabel sets st.Relabels and st.Relabeled.
func (b *binder) renameLabel(enum *catalog.Relation, from, to string, st *statement.Alter) error {
	st.Relabels, st.OldLabel, st.NewLabel = true, from, to
	b.Pay(b.catalog.Len())
	l := &relabeling{b: b, enum: enum, from: from, to: to, next: b.catalog.Next().Clone()}
	l.next.Replace(st.Relation)
	if err := cmp.Or(l.checkFunctions(), l.checkTypes()); err != nil {
		return err
	}
	all, _ := b.catalog.Next().InOrder()
	for _, r := range all {
		if r.Of != 0 || r.Kind == catalog.Enum {
			continue
		}
		b.payDefinition(r)
		l.user = r
		one := l.relation(r)
		if l.err != nil {
			return l.err
		}
		if one != nil {
			st.Relabeled = append(st.Relabeled, one)
			l.next.Alter(one.Relation)
		}
	}
	for _, s := range b.catalog.Successors() { // package ddl rejects those that are in Relabeled
		if old := b.catalog.ByID(s.Of); l.inPlan(old) {
			return b.errorf(0, "55000", "materialized view %q is being replaced", old.Name)
		}
	}
	return nil
}

// refuse records why the label cannot be renamed.
func (l *relabeling) refuse(why, hint string) {
	if l.err == nil {
		e := l.b.errorf(0, stateUnsupported, "cannot rename a label of type %s, because %s %s",
			l.enum.Name, l.b.dependent(l.user), why)
		e.Hint, l.err = hint, e
	}
}

const (
	hintAddLabel = "Add the new label with ADD VALUE, and use it in new and updated rows."
	hintDropUser = "Drop that, rename the label, and create it again."
)

// checkFunctions refuses if a model, or the text or the body of a function, may have the old label.
func (l *relabeling) checkFunctions() error {
	for _, f := range l.b.catalog.Functions("") {
		l.b.payOptions(f.Options, 1)
		l.b.PaySearch(len(f.SQL) + len(f.Body))
		if f.Options.Get(catalog.OptionTrainedOn(l.enum.ID)) != "" {
			return l.b.unsupported(0, "renaming a label of a type that model "+f.Name+
				" was trained on is", "Drop the model, rename the label, and train it again.")
		}
		if !TakesEnum(f, l.enum) && !mayMention(f.Body, l.enum) && !l.named(f.Options) {
			continue
		}
		if l.inText(f.SQL) || f.Kind() != catalog.TableFunction &&
			slices.ContainsFunc(append(f.Defaults(), f.Body), func(code []byte) bool {
				return substr.ContainsBytes(code, []byte(l.from))
			}) {
			return l.b.unsupported(0, "renaming a label that function "+f.Signature()+" may use is",
				hintDropUser)
		}
	}
	return nil
}

// checkTypes refuses if a composite type, a domain or the stored rows of a relation hold the enum.
func (l *relabeling) checkTypes() error {
	if !l.b.rules.Supports(feature.UserTypes) {
		return nil
	}
	for _, l.user = range l.b.definitions() {
		l.b.PaySearch(1 + len(l.user.Columns))
		if l.user.Kind == catalog.Enum && MayHoldEnum(l.user, l.enum) ||
			slices.ContainsFunc(l.user.Columns, func(c catalog.Column) bool {
				l.b.PaySearch(len(c.Type.Fields))
				return !c.Dropped() && mayMention([]byte(c.Type.Fields), l.enum)
			}) {
			l.refuse("uses it in a composite type or a domain", hintAddLabel)
		}
	}
	return l.err
}

// named reports whether stored text names the enum, or a relation that may hold it.
func (l *relabeling) named(options catalog.Options) bool {
	bindings, _ := options.Bindings()
	return slices.ContainsFunc(bindings, func(o catalog.Binding) bool {
		r := l.b.catalog.ByID(o.ID)
		l.b.PaySearch(len(o.Columns))
		return o.ID == l.enum.ID || r != nil && l.inColumns(r)
	})
}

func (l *relabeling) inColumns(r *catalog.Relation) bool {
	return slices.ContainsFunc(r.Columns, func(c catalog.Column) bool {
		return holdsEnum(c.Type, l.enum) && !c.Dropped()
	})
}

// inText reports whether a string literal of a statement contains the old label.
func (l *relabeling) inText(text string) bool {
	l.b.Pay(len(text))
	tokens, _ := parse.Tokens(text)
	return slices.ContainsFunc(tokens, func(t parse.Token) bool {
		return t.Kind == parse.String && substr.Index(t.Text, l.from) >= 0
	})
}

// inPlan reports whether a view of either kind uses the enum.
func (l *relabeling) inPlan(view *catalog.Relation) (found bool) {
	if l.b.PaySearch(len(view.Plan)); slices.Contains(view.Uses, l.enum.ID) {
		return true
	}
	if !mayMention(view.Plan, l.enum) {
		return false
	}
	n := l.b.decode(view.Plan)
	usedScans(n, func(s *plan.Scan, used bool) {
		found = found || used && slices.ContainsFunc(s.Fields, func(f plan.Field) bool {
			return holdsEnum(f.Type, l.enum)
		})
	})
	walkScalars(n, func(e expr.Expr) { found = found || holdsEnum(e.Type(), l.enum) })
	return found || l.inColumns(view)
}

// relation returns the change of a relation, or nil if it needs none.
func (l *relabeling) relation(r *catalog.Relation) *statement.Alter {
	next, st := *r, &statement.Alter{}
	switch {
	case len(r.Plan) > 0 && l.inPlan(r):
		if view := l.view(r); view != nil {
			next, st.Relation = *view, &next
			l.indexes(st)
		}
	case len(r.Plan) == 0 && l.inData(r):
		st.Relation = &next
		l.data(st)
	}
	for _, t := range r.Triggers() {
		if (t.Uses != nil || l.inColumns(r)) && l.inText(t.When) {
			l.refuse("may have the label in trigger "+txt.Quote(t.Name), hintDropUser)
		}
	}
	security := r.RowSecurity()
	for i := range security.Policies {
		p := &security.Policies[i]
		p.Using, p.Check = l.code(p.Using), l.code(p.Check)
		for _, q := range p.Queries() {
			if l.named(q.Options) && l.inText(q.SQL) {
				l.refuse("has the label in policy "+txt.Quote(p.Name), hintDropUser)
			}
		}
	}
	if code := security.Encode(); code != r.Options.Get(catalog.OptionRowSecurity) {
		next.Options, st.Relation = next.Options.With(catalog.OptionRowSecurity, code), &next
	}
	if st.Relation == nil {
		return nil
	}
	if catalog.IsTemporary(r.ID) {
		l.refuse("is temporary", "Drop it first.")
	}
	next.Version = r.Version + 1
	return st
}

// inData reports whether a table or a stream uses the enum.
func (l *relabeling) inData(r *catalog.Relation) bool {
	return l.inColumns(r) || slices.ContainsFunc(storedExprs(r), func(code []byte) bool {
		l.b.PaySearch(len(code))
		return mayMention(code, l.enum) && mentions(l.b.storedExpr(code), l.enum)
	})
}

// view binds the text of a view again, with the new label in those literals that are of the enum.
// It returns nil if a plain view does not change.
func (l *relabeling) view(old *catalog.Relation) *catalog.Relation {
	if old.Options.Get(catalog.OptionCutover) != "" {
		l.refuse("has earlier queries for some windows", hintAddLabel)
		return nil
	}
	view := *old
	tokens, _ := parse.Tokens(old.SQL)
	for _, t := range slices.Backward(tokens) {
		renamed, invalid := l.literal(t)
		if renamed == "" {
			continue
		}
		probe := *old
		probe.SQL = old.SQL[:t.Start] + invalid + old.SQL[t.End:]
		_, err := l.b.replan(l.b.catalog.Next(), &probe) //weir:superlinear a name has at most 63 bytes
		if err != nil && strings.Contains(l.b.asError(err).Message, "for enum "+l.enum.Name+":") {
			view.SQL = view.SQL[:t.Start] + "'" + strings.ReplaceAll(renamed, "'", "''") + "'" +
				view.SQL[t.End:]
		}
	}
	now, err := l.b.replan(l.next, &view)
	if err != nil {
		l.refuse("cannot be bound with the new label: "+l.b.asError(err).Message, hintDropUser)
		return nil
	}
	walkScalars(l.b.decode(now.Plan), l.checkNoOldLabel)
	if old.Kind == catalog.PlainView && view.SQL == old.SQL && bytes.Equal(now.Plan, old.Plan) {
		return nil
	}
	if !slices.Equal(now.Key, old.Key) || len(now.Columns) != len(old.Columns) {
		l.refuse("would get another key", "Define it again with CREATE OR REPLACE first.")
	}
	// Binding yields neither the names of inherited states nor the uses that package ddl adds.
	now.Options = now.Options.WithStatesOf(old)
	now.Uses = slices.Compact(slices.Sorted(slices.Values(slices.Concat(now.Uses, old.Uses))))
	return now
}

// literal returns the new text of a literal that is the old label, or an array with it, or else "".
// invalid is a literal of that form which is no value of any enum.
func (l *relabeling) literal(t parse.Token) (renamed, invalid string) {
	if t.Kind != parse.String {
		return "", ""
	}
	if t.Text == l.from {
		return l.to, "''"
	}
	d, err := l.b.opts.Settings.Parse(t.Text, value.ArrayOf(textType))
	if err != nil || l.datum(d) == d {
		return "", ""
	}
	return value.Format(l.datum(d)), `'{""}'`
}

// checkNoOldLabel refuses a constant with the old label that is text, and so does not follow it.
func (l *relabeling) checkNoOldLabel(e expr.Expr) {
	c, ok := e.(expr.Const)
	if !ok || c.D.IsNull() || ElementOf(c.T).Kind != value.Text || plan.HasEnum(c.T) {
		return
	}
	values := []value.Datum{c.D}
	if c.T.Kind == value.Array {
		values = value.ArrayElems(c.D)
	}
	if slices.ContainsFunc(values, func(d value.Datum) bool { return d.S == l.from }) {
		l.refuse("uses both the type and the text "+txt.Quote(l.from), hintDropUser)
	}
}

func (l *relabeling) datum(d value.Datum) value.Datum {
	return catalog.Relabel(d, map[string]string{l.from: l.to})
}

// code returns a stored expression, which may be empty, with the new label.
func (l *relabeling) code(code []byte) []byte {
	if l.b.PaySearch(len(code)); !mayMention(code, l.enum) {
		return code
	}
	e, labels := l.b.storedExpr(code), l.b.labelArray(l.enum)
	if !mentions(e, l.enum) {
		return code
	}
	e = expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if c, ok := e.(expr.Const); ok && (holdsEnum(c.T, l.enum) || c == labels) {
			return expr.Const{D: l.datum(c.D), T: c.T}
		}
		if call, ok := e.(*expr.Call); ok && call.T == boolType {
			return l.comparison(*call)
		}
		return e
	})
	expr.Walk(e, func(e expr.Expr) bool {
		l.checkNoOldLabel(e)
		return true
	})
	return expr.AppendExpr(nil, e)
}

// comparison changes the constants that a value of the enum is compared with, which are typed text.
func (l *relabeling) comparison(call expr.Call) expr.Expr {
	if !slices.ContainsFunc(call.Args, func(e expr.Expr) bool { return holdsEnum(e.Type(), l.enum) }) {
		return &call
	}
	call.Args = slices.Clone(call.Args)
	for i, arg := range call.Args {
		if c, ok := arg.(expr.Const); ok && ElementOf(c.T) == textType {
			call.Args[i] = expr.Const{D: l.datum(c.D), T: c.T}
		}
	}
	return &call
}

// data changes the definition and the rows of a table or a stream.
func (l *relabeling) data(st *statement.Alter) {
	r := st.Relation
	switch {
	case r.Versioned:
		l.refuse("keeps its history", hintAddLabel)
	case r.Corrected():
		l.refuse("has corrections", hintAddLabel)
	case r.Linked():
		l.refuse("is linked", hintAddLabel)
	}
	l.expressions(r)
	var changes []catalog.Conversion
	for i, c := range r.Columns {
		e := ColumnAt(i, c.Type)
		if holdsEnum(c.Type, l.enum) && !c.Dropped() {
			r.Columns[i].Fill, e = convertedFill(c, l.datum), l.relabeled(e)
			changes = append(changes, catalog.Conversion{
				Version: r.Version + 1, Column: i, From: c.Type, Label: l.from, NewLabel: l.to,
			})
		}
		st.Set = append(st.Set, e)
	}
	if r.Kind == catalog.Stream {
		st.Set = nil
		if err := r.Convert(changes...); err != nil {
			l.err = l.b.positioned(0, err)
		}
	}
	l.indexes(st)
}

// indexes sets st.Reindexed.
func (l *relabeling) indexes(st *statement.Alter) {
	for _, x := range l.b.catalog.Indexes(st.Relation.ID) {
		next := *x
		next.Where, next.Columns = l.code(x.Where), l.keys(x.Columns)
		st.Reindexed = append(st.Reindexed, &next)
	}
}

// expressions changes the defaults and constraints of r.
func (l *relabeling) expressions(r *catalog.Relation) {
	r.Columns, r.Checks = slices.Clone(r.Columns), slices.Clone(r.Checks)
	r.Uniques = slices.Clone(r.Uniques)
	for i, c := range r.Columns {
		if c.Computed && mentions(l.b.storedExpr(c.Default), l.enum) {
			l.refuse("uses the type in the generated column "+txt.Quote(c.Name), hintDropUser)
		}
		r.Columns[i].Default = l.code(c.Default)
	}
	printer := &alteration{next: r}
	for i, k := range r.Checks {
		if r.Checks[i].Expr = l.code(k.Expr); !bytes.Equal(r.Checks[i].Expr, k.Expr) {
			printer.reprint(&r.Checks[i])
		}
	}
	for i, u := range r.Uniques {
		r.Uniques[i].Where, r.Uniques[i].Keys = l.code(u.Where), l.keys(u.Keys)
	}
	for _, o := range r.Options {
		if IsTemplate(o) && !strings.HasPrefix(o.Value, hashOf(*storedFor(r, o.Name))) {
			l.refuse("has the label in a default or a check that calls a function", hintDropUser)
		}
	}
}

func (l *relabeling) keys(list []catalog.IndexColumn) []catalog.IndexColumn {
	list = slices.Clone(list)
	for i, k := range list {
		list[i].Expr = string(l.code([]byte(k.Expr)))
	}
	return list
}

// relabeled returns the expression that converts a column of the enum, or of an array of it.
func (l *relabeling) relabeled(e expr.Expr) expr.Expr {
	from := expr.Const{D: value.NewText(l.from), T: l.enum.Type()}
	to := expr.Const{D: value.NewText(l.to), T: l.enum.Type()}
	if e.Type().Kind == value.Array {
		return libraryCall("array_replace", e.Type(), e, from, to)
	}
	return &expr.Case{
		Whens: []expr.Expr{libraryCall("=", boolType, e, from)}, Thens: []expr.Expr{to}, Else: e,
		T: e.Type(),
	}
}
