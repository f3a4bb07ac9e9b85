package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/statement"
)

// Calls reports whether the definition of a relation records a call of the given function.
func Calls(r *catalog.Relation, function uint32) bool {
	return r.Options.Calls(function) || indexCalling(r, function) != nil ||
		slices.ContainsFunc(r.Options, func(o catalog.Option) bool { return templateCalls(o, function) })
}

// Callees returns the functions that the defaults, checks and indexes of a relation call.
func Callees(r *catalog.Relation) (ids []uint32) {
	for _, u := range r.Uniques {
		ids = append(ids, u.Calls...)
	}
	for _, o := range r.Options {
		if !IsTemplate(o) {
			continue
		}
		for _, p := range decodeTemplate(o.Value, func([]byte) expr.Expr { return nil }).calls {
			ids = append(ids, p.function)
		}
	}
	return ids
}

// functionUsers returns the relations that call any of the functions, in ascending order of ID,
// followed by the pending definitions of views that are being replaced. Temporary relations are
// omitted, since validators do not know them.
func (b *binder) functionUsers(functions []uint32) (out []*catalog.Relation) {
	for _, r := range append(slices.Clip(b.catalog.All()), b.catalog.Successors()...) {
		b.payOptions(r.Options, len(functions))
		if !catalog.IsTemporary(r.ID) &&
			slices.ContainsFunc(functions, func(id uint32) bool { return Calls(r, id) }) {
			out = append(out, r)
		}
	}
	return out
}

// checkTemporaryCallers refuses to change functions of which a temporary relation has a copy.
func (b *binder) checkTemporaryCallers(functions []uint32) error {
	if !b.opts.Temporary || !b.catalog.HasTemporaries() {
		return nil
	}
	for _, r := range b.catalog.All() {
		if catalog.IsTemporary(r.ID) &&
			slices.ContainsFunc(functions, func(id uint32) bool { return Calls(r, id) }) {
			e := b.errorf(b.raw.Offset, stateDependents,
				"cannot change a function that the temporary %s calls", b.dependent(r))
			e.Hint = "Drop that first, and create it again afterwards."
			return e
		}
	}
	return nil
}

// checkCopiedBodies refuses to read a temporary view, or to change a temporary table, that has a
// copy of a function which another session has since replaced or dropped.
func (b *binder) checkCopiedBodies(st statement.Statement) error {
	if !b.catalog.HasTemporaries() {
		return nil
	}
	used := append(slices.Clip(b.info.Views), statement.Target(st))
	for _, p := range b.info.Parts {
		used = append(used, statement.Target(p.Statement))
	}
	for _, id := range used {
		if r := b.catalog.ByID(id); r != nil && r.Options.Get(catalog.OptionOutdated) != "" {
			e := b.errorf(0, stateUnsupported, "the temporary %s calls %s, which has changed since",
				b.dependent(r), r.Options.Get(catalog.OptionOutdated))
			e.Hint = "Create it again. The rows of a table can still be read and copied."
			return e
		}
	}
	return nil
}

// withCallers returns the functions and all their direct and indirect callers, in topological
// order: each function follows those that it calls.
func (b *binder) withCallers(functions []uint32) (out []uint32) {
	all, seen := b.catalog.Functions(""), map[uint32]bool{}
	var visit func(id uint32)
	visit = func(id uint32) {
		if seen[id] {
			return
		}
		seen[id] = true
		for _, f := range all {
			if b.Pay(1 + f.Options.BindingBytes()/8); f.Options.Calls(id) {
				visit(f.ID)
			}
		}
		out = append(out, id)
	}
	for _, id := range functions {
		visit(id)
	}
	slices.Reverse(out)
	return out
}

// payOptions charges for decoding options the given number of times.
func (b *binder) payOptions(options catalog.Options, times int) {
	for _, o := range options {
		b.Pay(times * (1 + len(o.Value)/8))
	}
}

const useCascade = "Use DROP ... CASCADE to drop the dependent objects too."

// dropFunctionUsers adds to st the functions and views that call the dropped functions. Without
// cascade, any caller is an error.
func (b *binder) dropFunctionUsers(st *statement.DropFunction, cascade bool) error {
	return b.dropOtherUsers(st, cascade, nil)
}

// dropOtherUsers is dropFunctionUsers for a statement that drops the relations in gone anyway.
func (b *binder) dropOtherUsers(
	st *statement.DropFunction, cascade bool, gone map[uint32]*catalog.Relation,
) error {
	reject := func(user, owner, hint string) error {
		hint += b.abandonHint("FUNCTION", b.catalog.FunctionByID(st.Functions[0]).Owner, owner)
		e := b.errorf(b.raw.Offset, stateDependents,
			"cannot drop function %s because other objects depend on it",
			b.catalog.FunctionByID(st.Functions[0]).Signature())
		if len(st.Functions) > 1 {
			e.Message = "cannot drop desired object(s) because other objects depend on them"
		}
		e.Detail, e.Hint = user+" depends on it.", hint
		return e
	}
	var cascaded []string
	all := b.withCallers(st.Functions)
	for _, id := range all {
		name := "function " + b.catalog.FunctionByID(id).Signature()
		if !slices.Contains(st.Functions, id) {
			if cascaded = append(cascaded, name); !cascade {
				return reject(name, b.catalog.FunctionByID(id).Owner, useCascade)
			}
		}
	}
	drop := map[uint32]bool{}
	for _, r := range b.functionUsers(all) {
		if r.Kind == catalog.Successor {
			r = b.catalog.ByID(r.Of)
		}
		switch name := b.dependent(r); {
		case gone[r.ID] != nil:
		case indexCalling(r, all...) != nil:
			return reject("index "+txt.Quote(indexCalling(r, all...).Name), r.Owner,
				"Drop the index first.")
		case r.Kind != catalog.View && r.Kind != catalog.PlainView:
			return reject(name, r.Owner, "Drop the default, generated column or check that calls it first.")
		case !cascade:
			return reject(name, r.Owner, useCascade)
		}
		for _, user := range append(b.catalog.Users(r.ID), r) {
			drop[user.ID] = true
		}
	}
	order, _ := b.catalog.InOrder()
	for _, r := range slices.Backward(order) {
		if drop[r.ID] && gone[r.ID] == nil {
			st.Relations, cascaded = append(st.Relations, r.ID), append(cascaded, b.dependent(r))
		}
	}
	st.Functions = all
	b.cascadeNotice(cascaded)
	return b.checkTemporaryCallers(all)
}

// moveFunction binds ALTER FUNCTION ... RENAME TO or SET SCHEMA. Exactly one of schema and name is
// set.
func (b *binder) moveFunction(object ast.Node, schema, name string) (statement.Statement, error) {
	o, ok := object.(*ast.ObjectWithArgs)
	if !ok {
		return nil, b.errorf(b.raw.Offset, stateSyntax, "malformed ALTER FUNCTION")
	}
	old, err := b.functionNamed(o, false)
	if err != nil {
		return nil, err
	}
	f := *old
	if name != "" {
		f.Rename(name)
	} else if f.Schema, err = b.creationSchema(schema, b.raw.Offset); err != nil {
		return nil, err
	}
	if err := b.catalog.CheckNewFunction(&f, name == "" && f.Schema == old.Schema); err != nil {
		return nil, b.positioned(b.raw.Offset, err)
	}
	if err := b.checkNotBuiltin(&f); err != nil {
		return nil, err
	}
	if err := b.checkNotInWhen(old.ID, old.Name); err != nil {
		return nil, err
	}
	return &statement.CreateFunction{Function: &f, Replaces: old.ID, Moves: true}, nil
}
