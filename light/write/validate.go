package write

import (
	"sync"

	"weir/app/replicated"
	"weir/light"
	"weir/node/session"
	"weir/stream/catalog"
)

// validate returns the first row that a stream would reject, using the validators' own code on the
// newest verified state, so that no row of a failing statement is sent.
func (s *Sender) validate(now light.Verified, r session.Rows) (row int, err error) {
	def := now.Catalog().ByID(r.Relation)
	if def == nil || def.Kind != catalog.Stream || def.Version != r.Version {
		return 0, nil // dropped or altered meanwhile; the block will reject it
	}
	if err := writable(now, r); err != nil {
		return 0, err
	}
	rel, err := s.rules.get(now, def)
	if err != nil {
		return 0, err
	}
	ahead := int64(now.Parameters().MaxAheadMS) * 1000
	if row, rej := rel.ValidateRows(r.Cols, r.N, now.Now(), ahead); rej != nil {
		return row, rej
	}
	return 0, nil
}

// relationCache caches the compiled constraints of relations, such as CHECK, until the catalog
// changes.
type relationCache struct {
	mu sync.Mutex
	at *catalog.Catalog
	x  *replicated.State // holds only the relations requested so far

	full *replicated.State // holds all relations; see state
}

// get returns the compiled form of a stream or table.
func (r *relationCache) get(v light.Verified, def *catalog.Relation) (*replicated.Relation, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.at != v.Catalog() {
		r.at, r.x = v.Catalog(), replicated.NewState(v.Rules(), v.Parameters())
	}
	if r.x.Relations[def.ID] == nil {
		if err := r.x.AddRelation(def); err != nil {
			return nil, err
		}
	}
	return r.x.Relations[def.ID], nil
}
