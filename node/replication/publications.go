package replication

import (
	"cmp"
	"fmt"
	"slices"

	"weir/node/pgwire"
	"weir/stream/catalog"
)

func findPublication(all []Publication, name string) (int, bool) {
	return slices.BinarySearchFunc(all, name, func(p Publication, name string) int {
		return cmp.Compare(p.Name, name)
	})
}

func noPublication(name string) error {
	return &pgwire.Error{
		SQLState: "42704", Message: fmt.Sprintf("publication %q does not exist", name),
		Hint: "Publications are local to a node. Run CREATE PUBLICATION on this node.",
	}
}

func (s *Store) createPublication(p Publication) error {
	if err := checkTableCount(p.Relations); err != nil {
		return err
	}
	return s.change(true, func(all *stored) error {
		i, found := findPublication(all.Publications, p.Name)
		if found {
			return &pgwire.Error{
				SQLState: "42710", Message: fmt.Sprintf("publication %q already exists", p.Name),
			}
		}
		if len(all.Publications) >= MaxPublications {
			return tooMany("publications", MaxPublications)
		}
		all.Publications = slices.Insert(all.Publications, i, p)
		return nil
	})
}

// ownPublication returns the index of the named publication, which role must own.
func ownPublication(all []Publication, name, role string) (int, error) {
	i, found := findPublication(all, name)
	if !found {
		return 0, noPublication(name)
	}
	if owner := all[i].Owner; owner != role {
		return 0, notOwner("publication", name, owner)
	}
	return i, nil
}

// alterPublication applies change to a publication that role owns.
func (s *Store) alterPublication(
	name, role string, change func(p *Publication) error,
) error {
	return s.change(true, func(all *stored) error {
		i, err := ownPublication(all.Publications, name, role)
		if err != nil {
			return err
		}
		if err := change(&all.Publications[i]); err != nil {
			return err
		}
		return checkTableCount(all.Publications[i].Relations)
	})
}

// dropPublications atomically drops the named publications. If ifExists is set, it skips those that
// do not exist.
func (s *Store) dropPublications(names []string, role string, ifExists bool) error {
	return s.change(true, func(all *stored) error {
		for _, name := range names {
			if _, found := findPublication(all.Publications, name); !found && ifExists {
				continue
			}
			i, err := ownPublication(all.Publications, name, role)
			if err != nil {
				return err
			}
			all.Publications = slices.Delete(all.Publications, i, i+1)
		}
		return nil
	})
}

func checkTableCount(relations []uint32) error {
	if len(relations) > MaxPublicationTables {
		return &pgwire.Error{
			SQLState: "54000",
			Message:  fmt.Sprintf("a publication can name at most %d tables", MaxPublicationTables),
			Hint:     "Use FOR ALL TABLES.",
		}
	}
	return nil
}

// Of returns the relations of the publication in cat, ordered by id. As in PostgreSQL, FOR ALL
// TABLES excludes views; it covers tables and streams.
func (p *Publication) Of(cat *catalog.Catalog) (out []*catalog.Relation) {
	if p.All {
		for _, r := range cat.All() {
			if !r.System() && (r.Kind == catalog.Table || r.Kind == catalog.Stream) {
				out = append(out, r)
			}
		}
		slices.SortFunc(out, func(a, b *catalog.Relation) int { return cmp.Compare(a.ID, b.ID) })
		return out
	}
	for _, id := range p.Relations {
		if r := cat.ByID(id); r != nil {
			out = append(out, r)
		}
	}
	return out
}

// named looks up committed publications by name.
func (s *Store) named(names []string) (out []Publication, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := s.committed()
	for _, name := range names {
		i, found := findPublication(all, name)
		if !found {
			return nil, noPublication(name)
		}
		out = append(out, all[i])
	}
	return out, nil
}
