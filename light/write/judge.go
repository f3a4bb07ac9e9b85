package write

import (
	"sync"

	"weir/app/replicated"
	"weir/light"
	"weir/node/session"
	"weir/stream/catalog"
)

// judge finds the first row that a stream would refuse, by the validators' own code over the newest
// verified state, so that no row of a bad statement is sent.
func (s *Sender) judge(now light.Verified, r session.Rows) (row int, err error) {
	def := now.Catalog().ByID(r.Relation)
	if def == nil || def.Kind != catalog.Stream || def.Version != r.Version {
		return 0, nil // dropped or altered since: the block will say so
	}
	if err := writable(now, r); err != nil {
		return 0, err
	}
	rel, err := s.rules.of(now, def)
	if err != nil {
		return 0, err
	}
	ahead := int64(now.Parameters().MaxAheadMS) * 1000
	row, rej := rel.Judge(r.Cols, r.N, now.Now(), ahead)
	return row, refusal(rej)
}

// relations keeps the rules of relations, such as CHECK, as long as the catalog is the same.
type relations struct {
	mu sync.Mutex
	at *catalog.Catalog
	x  *replicated.State // has those that were asked for

	whole *replicated.State // see state
}

// of returns the rules of a stream or a table.
func (r *relations) of(v light.Verified, def *catalog.Relation) (*replicated.Relation, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.at != v.Catalog() {
		r.at, r.x = v.Catalog(), replicated.NewState(v.Rules().Version, v.Parameters())
	}
	if r.x.Relations[def.ID] == nil {
		if err := r.x.AddRelation(def); err != nil {
			return nil, err
		}
	}
	return r.x.Relations[def.ID], nil
}
