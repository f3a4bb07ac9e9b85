package plan

import "weir/internal/canon"

// Subtrees numbers the subtrees of plans so that two have the same number if and only if their
// encodings are equal (hash consing). It encodes each node once, whereas calling Encode on every
// subtree would take quadratic time. The zero value is ready to use.
type Subtrees struct {
	known   map[Node]subtree
	numbers map[string]int
	key     []byte
}

type subtree struct{ number, selves int }

// Number returns the number of a subtree, starting from 1, and whether the subtree is Closed.
func (s *Subtrees) Number(n Node) (number int, closed bool) {
	t := s.subtree(n)
	return t.number, t.selves == 0
}

func (s *Subtrees) subtree(n Node) subtree {
	if t, ok := s.known[n]; ok {
		return t
	}
	if s.known == nil {
		s.known, s.numbers = map[Node]subtree{}, map[string]int{}
	}
	var t subtree
	if _, ok := n.(*Self); ok {
		t.selves = 1
	}
	_, recursive := n.(*Recursive)
	children := n.Children()
	for i, c := range children {
		if selves := s.subtree(c).selves; i == 0 || !recursive {
			t.selves += selves
		}
	}
	s.key = n.encode(append(s.key[:0], CodecVersion))
	for _, c := range children {
		s.key = canon.AppendUvarint(s.key, uint64(s.known[c].number))
	}
	if t.number = s.numbers[string(s.key)]; t.number == 0 {
		t.number = len(s.numbers) + 1
		s.numbers[string(s.key)] = t.number
	}
	s.known[n] = t
	return t
}
