package authn

import (
	"context"
	"errors"
	"slices"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// CallerState is agreed state that knows who reads what.
type CallerState interface {
	Catalog() *catalog.Catalog
	Path(role string) ([]string, error)
	MayRead(role string, p plan.Node) error
}

// MayRead refuses a plan that the caller of a context may not read: for want of a right, or because
// the token has relations of its own. It is for doors without connections.
func MayRead(ctx context.Context, state CallerState, p plan.Node) error {
	c := CallerOf(ctx)
	if c.Still != nil {
		if err := c.Still(); err != nil {
			return err
		}
	}
	if err := state.MayRead(c.Role, p); err != nil || c.Relations == nil {
		return err
	}
	path, err := state.Path(c.Role)
	if err != nil {
		return err
	}
	cat := state.Catalog()
	find := cat.Find
	if path != nil {
		find = cat.Along(path).Find
	}
	scope := map[uint32]bool{}
	for _, name := range c.Relations {
		if def := find(name); def != nil {
			scope[def.ID] = true
		}
	}
	for _, read := range plan.Readings(p) {
		if read.By != "" {
			continue // what a plain view shows is its owner's affair
		}
		def := cat.ByID(read.Relation)
		named := def != nil && covers(scope, cat, def)
		if def != nil && !named && c.Unproven {
			return nameless("reads " + def.Name)
		}
		if def != nil && !named {
			return &pgwire.Error{
				SQLState: "42501", Message: "the token does not read " + def.Name,
				Hint: "Its relations were chosen with weir token create --relation.",
			}
		}
	}
	return nil
}

// MayProve refuses a plan whose proof would show the caller more than it may read. A proof contains
// stored rows: those below a plain view, before its query has filtered them, and whole batches of a
// stream, whichever of its relations is asked for.
func MayProve(ctx context.Context, state CallerState, p plan.Node) error {
	for _, id := range plan.Inputs(p) {
		def := state.Catalog().ByID(id)
		if def == nil {
			continue
		}
		if def.Log() && def.Of != 0 {
			def = state.Catalog().ByID(def.Of)
		}
		if err := MayFetch(ctx, state, def.ID); err != nil {
			return err
		}
	}
	return nil
}

// MayFetch refuses a caller who may not read all stored rows of a relation, which a proof contains.
func MayFetch(ctx context.Context, state CallerState, relation uint32) error {
	err := MayRead(ctx, state, &plan.Scan{Relation: relation})
	message := ""
	if rej := tx.AsReject(err); rej != nil && rej.SQLState == "42501" {
		message = rej.Message
	} else if e, ok := errors.AsType[*pgwire.Error](err); ok && e.SQLState == "42501" {
		message = e.Message
	} else {
		return err
	}
	return &pgwire.Error{
		SQLState: "42501", Message: message + ", whose rows the proof would contain",
		Hint: "To prove only a part of a relation, its owner creates a materialized view of that part " +
			"and grants SELECT on the view.",
	}
}

// Known refuses a caller of whom the node does not know who he is.
func Known(ctx context.Context) error {
	if CallerOf(ctx).Unproven {
		return nameless("asks for more than the members of the network")
	}
	return nil
}

func nameless(does string) error {
	return &pgwire.Error{
		SQLState: "28000", Message: "who " + does + " has to say who he is: send a token",
		Hint: "The node's operator makes one with weir token create.",
	}
}

// covers reports whether the relations of a token include one, or the one that it belongs to, as a
// history belongs to its table. The errors of a view quote its inputs, so they need those too.
func covers(scope map[uint32]bool, cat *catalog.Catalog, def *catalog.Relation) bool {
	if scope[def.ID] || def.Kind != catalog.Errors {
		return scope[def.ID] || scope[def.Of]
	}
	return scope[def.Of] && !slices.ContainsFunc(cat.ByID(def.Of).Inputs, func(id uint32) bool {
		in := cat.ByID(id)
		return !scope[id] && (in.Kind == catalog.Errors || !scope[in.Of])
	})
}
