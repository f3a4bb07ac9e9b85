package window

import (
	"slices"
	"strings"
)

// nameSet is an ordered set of producer names, in sorted runs that are never empty. It lets a
// statement find the producers of one role without visiting those of the others.
type nameSet [][]string

// maxRun is the length above which a run is split. It bounds what an insertion moves.
const maxRun = 512

// seek returns the position of the first name that is not less than name. If there is none, that is
// the end of the last run. The set must not be empty.
func (s nameSet) seek(name string) (run, at int) {
	run, _ = slices.BinarySearchFunc(s[:len(s)-1], name, func(r []string, name string) int {
		return strings.Compare(r[len(r)-1], name)
	})
	at, _ = slices.BinarySearch(s[run], name)
	return run, at
}

// add inserts a name that is not in the set.
func (s *nameSet) add(name string) {
	if len(*s) == 0 {
		*s = nameSet{{name}}
		return
	}
	i, at := s.seek(name)
	run := slices.Insert((*s)[i], at, name)
	if (*s)[i] = run; len(run) > maxRun {
		*s = slices.Replace(*s, i, i+1, slices.Clone(run[:maxRun/2]), slices.Clone(run[maxRun/2:]))
	}
}

// remove deletes a name that is in the set.
func (s *nameSet) remove(name string) {
	i, at := s.seek(name)
	if (*s)[i] = slices.Delete((*s)[i], at, at+1); len((*s)[i]) == 0 {
		*s = slices.Delete(*s, i, i+1)
	}
}

// withPrefix returns the first limit names that have a prefix.
func (s nameSet) withPrefix(prefix string, limit int) (names []string) {
	if len(s) == 0 {
		return nil
	}
	for i, at := s.seek(prefix); i < len(s); i, at = i+1, 0 {
		for _, name := range s[i][at:] {
			if len(names) >= limit || !strings.HasPrefix(name, prefix) {
				return names
			}
			names = append(names, name)
		}
	}
	return names
}
