package replication

import (
	"fmt"
	"slices"

	"weir/node/pgwire"
)

// publicationLock reserves the name of a publication for the transaction that changes it.
type publicationLock struct {
	holder    *connection
	committed *Publication // what slots and the file see meanwhile; nil if there is none
}

// committed returns the publications without uncommitted changes. The caller holds s.mu.
func (s *Store) committed() []Publication {
	all := s.all.Publications
	for name, l := range s.locks {
		all = withPublication(all, name, l.committed)
	}
	return all
}

// withPublication returns a copy of all in which name denotes p, or nothing if p is nil.
func withPublication(all []Publication, name string, p *Publication) []Publication {
	i, found := findPublication(all, name)
	if all = slices.Clone(all); found {
		all = slices.Delete(all, i, i+1)
	}
	if p != nil {
		all = slices.Insert(all, i, *p)
	}
	return all
}

// transact runs a statement that changes the named publications, as a part of the open transaction
// if there is one.
func (s *connection) transact(run func() error, names ...string) error {
	before, acquired, err := s.Store.lock(s, names)
	if err != nil {
		return err
	}
	end := func(committed bool) error {
		return s.Store.change(committed, func(all *stored) error {
			for _, name := range acquired {
				delete(s.Store.locks, name)
			}
			if !committed {
				for name, p := range before {
					all.Publications = withPublication(all.Publications, name, p)
				}
			}
			return nil
		})
	}
	if err := run(); err != nil {
		_ = end(false) // cannot fail
		return err
	}
	if s.host.TxStatus() == pgwire.TxIdle {
		return end(true)
	}
	s.host.Resources().AtEnd(func(committed bool) {
		if err := end(committed); err != nil { // unlikely, since run has just written the file
			s.Store.log.Error("cannot save a committed change of a publication", "err", err)
		}
	})
	return nil
}

// lock locks names, and returns their publications and those names that holder had not locked yet.
func (s *Store) lock(holder *connection, names []string) (
	before map[string]*Publication, acquired []string, err error,
) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before = map[string]*Publication{}
	for _, name := range names {
		if l, locked := s.locks[name]; !locked {
			acquired = append(acquired, name)
		} else if l.holder != holder {
			return nil, nil, &pgwire.Error{
				SQLState: "55P03", Message: fmt.Sprintf("another transaction is changing publication %q", name),
			}
		}
		before[name] = nil
		if i, found := findPublication(s.all.Publications, name); found {
			before[name] = new(s.all.Publications[i])
		}
	}
	for _, name := range acquired {
		s.locks[name] = publicationLock{holder, before[name]}
	}
	return before, acquired, nil
}
