package writeset

import (
	"slices"

	"weir/app/tx"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// copies has what one statement of a client has used so far, with all its routines and triggers,
// whose variables can carry rows from any source to any target. See sysunits.Readers.CheckCopy.
type copies struct {
	sources []copySource
	targets []*catalog.Relation
}

func (c *copies) reset() { c.sources, c.targets = c.sources[:0], c.targets[:0] }

// copySource is a plain view or a table function, and the role that reads it.
type copySource struct {
	id   uint32
	role string
}

// noteSources checks the views and table functions among ids against the targets so far.
func (s *State) noteSources(ids []uint32) *tx.Reject {
	if s.X.Rules.Has(legacy.ForeignViewCopiesRows) {
		return nil
	}
	c := &s.copies
	for _, id := range ids {
		o, source := s.Catalog().Object(id), copySource{id, s.Member.Role}
		if o.Owner() == source.role || o.Function != nil && o.Function.Kind() != catalog.TableFunction {
			continue
		}
		if s.Budget.Take(int64(len(c.sources) / comparisonsPerUnit)); slices.Contains(c.sources, source) {
			continue
		}
		if rej := s.checkCopies([]copySource{source}, c.targets); rej != nil {
			return rej
		}
		c.sources = append(c.sources, source)
	}
	return nil
}

// noteTarget checks a written relation against the sources so far.
func (s *State) noteTarget(def *catalog.Relation) *tx.Reject {
	if s.X.Rules.Has(legacy.ForeignViewCopiesRows) {
		return nil
	}
	c := &s.copies
	if s.Budget.Take(int64(len(c.targets) / comparisonsPerUnit)); slices.Contains(c.targets, def) {
		return nil
	}
	rej := s.checkCopies(c.sources, []*catalog.Relation{def})
	if rej == nil {
		c.targets = append(c.targets, def)
	}
	return rej
}

// comparisonsPerUnit is the number of sources or targets that can be searched per unit of work.
const comparisonsPerUnit = 256

func (s *State) checkCopies(sources []copySource, targets []*catalog.Relation) *tx.Reject {
	for _, source := range sources {
		for _, target := range targets {
			r := s.Readers(s.Catalog())
			rej := Refusal(r.CheckCopy(source.role, source.id, target))
			if s.payRights(r); rej != nil {
				return rej
			}
		}
	}
	return nil
}
