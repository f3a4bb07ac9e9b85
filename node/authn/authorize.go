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

// CallerState is the part of the replicated state that is needed to check read privileges.
type CallerState interface {
	Catalog() *catalog.Catalog
	Path(role string) ([]string, error)
	MayRead(role string, p plan.Node) error
}

// MayRead returns an error if the caller of ctx may not read a plan, either because its role lacks
// a privilege or because its token is limited to other relations. It serves stateless endpoints,
// which have no session.
func MayRead(ctx context.Context, state CallerState, p plan.Node) error {
	c := CallerOf(ctx)
	if c.Recheck != nil {
		if err := c.Recheck(); err != nil {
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
			continue // a plain view reads with its owner's privileges
		}
		def := cat.ByID(read.Relation)
		named := def != nil && covers(scope, cat, def)
		if def != nil && !named {
			return &pgwire.Error{
				SQLState: "42501", Message: "the token does not allow reading " + def.Name,
				Hint: "Its relations were chosen with weir token create --relation.",
			}
		}
	}
	return nil
}

// MayProve returns an error if the proof of a plan would reveal more than the caller may read. A
// proof contains stored rows: the unfiltered inputs of a plain view, and entire batches of a
// stream, whichever of the stream's relations is queried.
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

// MayFetch returns an error unless the caller may read all stored rows of a relation, as a proof
// would reveal them.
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

// covers reports whether a token's scope includes a relation or its parent, such as the table of a
// history. The errors of a view quote its inputs, so those must be in scope too.
func covers(scope map[uint32]bool, cat *catalog.Catalog, def *catalog.Relation) bool {
	if scope[def.ID] || def.Kind != catalog.Errors {
		return scope[def.ID] || scope[def.Of]
	}
	return scope[def.Of] && !slices.ContainsFunc(cat.ByID(def.Of).Inputs, func(id uint32) bool {
		in := cat.ByID(id)
		return !scope[id] && (in.Kind == catalog.Errors || !scope[in.Of])
	})
}
