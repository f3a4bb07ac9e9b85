package applyorder

import (
	"bytes"
	"hash/fnv"
	"maps"
	"slices"
)

// maxGuesses is how many of the constraints that the receiver may have are tried.
const maxGuesses = 16

// Move is the change of a row's entry in one constraint.
type Move struct {
	constraint int
	from, to   uint64 // hashes of the entries, or 0; a collision only adds a dependency
}

// AppendMove appends the move from one entry to another, unless they are equal. An entry is empty
// if the constraint does not cover the row.
func AppendMove(moves []Move, constraint int, from, to []byte) []Move {
	if bytes.Equal(from, to) {
		return moves
	}
	return append(moves, Move{constraint, hash(from), hash(to)})
}

func hash(entry []byte) uint64 {
	if len(entry) == 0 {
		return 0
	}
	h := fnv.New64a()
	h.Write(entry)
	return h.Sum64() | 1
}

// Sort takes the moves of each update, and returns the indexes of the updates in two lists. Those
// in split must give up their old entries before all others, and take their new ones after them.
// The others can be applied in the order of ordered.
//
// The receiver is known to have the constraints numbered below known. The others are guesses, which
// are respected where that needs no further splits.
func Sort(updates [][]Move, known int) (ordered, split []int) {
	isSplit, used := make([]bool, len(updates)), map[int]bool{}
	for c := range known {
		used[c] = true
	}
	ordered, split = search(updates, used, isSplit)
	for _, guess := range guesses(updates, known) {
		used[guess] = true
		if better, more := search(updates, used, slices.Clone(isSplit)); len(more) == 0 {
			ordered = better
		} else {
			delete(used, guess)
		}
	}
	return ordered, split
}

type entry struct {
	constraint int
	hash       uint64
}

// guesses returns the guessed constraints in which an update takes what another gives up. Those
// without repeated entries come first, since they are the most likely to be real.
func guesses(updates [][]Move, known int) []int {
	released, repeats, matter := map[entry]bool{}, map[int]int{}, map[int]bool{}
	for _, moves := range updates {
		for _, m := range moves {
			if e := (entry{m.constraint, m.from}); m.constraint >= known && m.from != 0 {
				if released[e] {
					repeats[m.constraint] = 1
				}
				released[e] = true
			}
		}
	}
	for _, moves := range updates {
		for _, m := range moves {
			if released[entry{m.constraint, m.to}] {
				matter[m.constraint] = true
			}
		}
	}
	all := slices.Sorted(maps.Keys(matter))
	slices.SortStableFunc(all, func(a, b int) int { return repeats[a] - repeats[b] })
	return all[:min(len(all), maxGuesses)]
}

// graph returns the edges from each node to those that must precede it. The first nodes are the
// updates. The others are entries, which lie between the updates that take them and those that give
// them up, so that the graph stays linear in size if many rows share an entry.
func graph(updates [][]Move, used map[int]bool) [][]int {
	edges, nodes := make([][]int, len(updates)), map[entry]int{}
	for i, moves := range updates {
		for _, m := range moves {
			if e := (entry{m.constraint, m.from}); used[m.constraint] && m.from != 0 {
				if nodes[e] == 0 {
					nodes[e], edges = len(edges), append(edges, nil)
				}
				edges[nodes[e]] = append(edges[nodes[e]], i)
			}
		}
	}
	for i, moves := range updates {
		for _, m := range moves {
			if node := nodes[entry{m.constraint, m.to}]; node != 0 {
				edges[i] = append(edges[i], node)
			}
		}
	}
	return edges
}

// search is a depth-first search that returns the updates in postorder. It splits the update at one
// end of each back edge, marks it in isSplit, and leaves out all marked updates.
func search(updates [][]Move, used map[int]bool, isSplit []bool) (ordered, split []int) {
	edges := graph(updates, used)
	visited, open := make([]bool, len(edges)), make([]bool, len(edges))
	copy(visited, isSplit)
	var path []int
	for root := range updates {
		if !visited[root] {
			visited[root], open[root], path = true, true, append(path, root)
		}
		for len(path) > 0 {
			node := path[len(path)-1]
			if len(edges[node]) == 0 {
				if open[node], path = false, path[:len(path)-1]; node < len(updates) && !isSplit[node] {
					ordered = append(ordered, node)
				}
				continue
			}
			next := edges[node][0]
			edges[node] = edges[node][1:]
			switch update := min(node, next); {
			case !visited[next]:
				visited[next], open[next], path = true, true, append(path, next)
			case open[next] && !isSplit[update]:
				isSplit[update], split = true, append(split, update)
			}
		}
	}
	return ordered, split
}
