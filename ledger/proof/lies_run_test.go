package proof_test

import (
	"bytes"
	"slices"

	"weir/ledger/eventlog"
	"weir/ledger/proof"
)

// byRun is a lie that changes a proof of a run of leaves. It goes the way of a file: what does not
// even decode is refused too.
func byRun(name string, change func(w *world, p *proof.Leaves) bool) lie {
	return lie{"run: " + name, func(w *world) (bool, error) {
		p, _ := w.logProofs(nil)
		p.Run = slices.Clone(p.Run)
		if !change(w, p) {
			return false, nil
		}
		b, err := p.AppendBinary(nil)
		if err != nil {
			return true, err
		}
		if p, err = proof.DecodeLeaves(b); err != nil {
			return true, err
		}
		return true, p.Verify(w.log.Root())
	}}
}

// runLies are false runs of leaves.
func runLies() []lie {
	return append(shapeLies(),
		byRun("a leaf is left out", func(w *world, p *proof.Leaves) bool {
			i := w.r.Intn(len(p.Run))
			p.Run = slices.Delete(p.Run, i, i+1)
			return true
		}),
		byRun("a leaf is there twice", func(w *world, p *proof.Leaves) bool {
			i := w.r.Intn(len(p.Run))
			p.Run = slices.Insert(p.Run, i, p.Run[i])
			return true
		}),
		byRun("a leaf stands in the place of another", func(w *world, p *proof.Leaves) bool {
			i, j := w.r.Intn(len(p.Run)), w.r.Intn(len(p.Run))
			p.Run[i] = p.Run[j]
			return i != j
		}),
		byRun("a leaf is another", func(w *world, p *proof.Leaves) bool {
			i := w.r.Intn(len(p.Run))
			p.Run[i] = w.other(p.Run[i])
			return true
		}),
		byRun("two leaves change places", func(w *world, p *proof.Leaves) bool {
			if len(p.Run) < 2 {
				return false
			}
			i := w.r.Intn(len(p.Run) - 1)
			p.Run[i], p.Run[i+1] = p.Run[i+1], p.Run[i]
			return true
		}),
		byRun("two leaves are one", func(w *world, p *proof.Leaves) bool {
			if len(p.Run) < 2 {
				return false
			}
			i := w.r.Intn(len(p.Run) - 1)
			p.Run[i] = slices.Concat(p.Run[i], p.Run[i+1])
			p.Run = slices.Delete(p.Run, i+1, i+2)
			return true
		}),
		byRun("the preimage of an inner node poses as a leaf", func(w *world, p *proof.Leaves) bool {
			if len(p.Run) < 2 {
				return false
			}
			a, b := proof.LogLeafHash(p.Run[0]), proof.LogLeafHash(p.Run[1])
			p.Run = slices.Concat([][]byte{slices.Concat(a[:], b[:])}, p.Run[2:])
			return true
		}))
}

// shapeLies are true leaves of another log, or at another place.
func shapeLies() []lie {
	return []lie{
		byRun("it begins elsewhere", func(w *world, p *proof.Leaves) bool {
			return w.otherNumber(&p.First)
		}),
		byRun("the log has another size", func(w *world, p *proof.Leaves) bool {
			return w.otherNumber(&p.Size)
		}),
		byRun("the log has another next offset", func(w *world, p *proof.Leaves) bool {
			return w.otherNumber(&p.Next)
		}),
		byRun("what lies around has another hash", func(w *world, p *proof.Leaves) bool {
			return w.otherHash(p.Path)
		}),
		byRun("a hash is missing", func(w *world, p *proof.Leaves) bool {
			if len(p.Path) == 0 {
				return false
			}
			i := w.r.Intn(len(p.Path))
			p.Path = slices.Delete(p.Path, i, i+1)
			return true
		}),
		byRun("a hash is there twice", func(w *world, p *proof.Leaves) bool {
			if len(p.Path) == 0 {
				return false
			}
			i := w.r.Intn(len(p.Path))
			p.Path = slices.Insert(p.Path, i, p.Path[i])
			return true
		}),
		byRun("the log ends with the run", func(w *world, p *proof.Leaves) bool {
			end := int(p.First) + len(p.Run)
			if end == len(w.leaves) {
				return false
			}
			short := w.prefix(end)
			q, err := short.ProveLeaves(p.First, uint64(len(p.Run)))
			if err != nil {
				panic(err)
			}
			*p = *q
			return true
		}),
		byRun("nothing is behind an early leaf", func(w *world, p *proof.Leaves) bool {
			if int(p.First) == 0 || int(p.First) == len(w.leaves) {
				return false
			}
			p.Run, p.Path = nil, []proof.Hash{w.prefix(int(p.First)).State().MTH}
			return true
		}),
		byRun("a leaf is cut out of the log", func(w *world, p *proof.Leaves) bool {
			i := w.r.Intn(len(w.leaves))
			other := logOf(slices.Delete(slices.Clone(w.leaves), i, i+1))
			q, err := other.ProveLeaves(0, other.Size())
			if err != nil {
				panic(err)
			}
			q.Next = p.Next
			*p = *q
			return true
		}),
	}
}

// prefix is the log when it had n leaves.
func (w *world) prefix(n int) *eventlog.Log {
	l := logOf(w.leaves[:n])
	if n > 0 && l.State().MTH != w.states[n-1].MTH {
		panic("another log")
	}
	return l
}

func logOf(leaves [][]byte) *eventlog.Log {
	l := eventlog.New(nil)
	for _, leaf := range leaves {
		next, err := l.Append(bytes.Clone(leaf), 1, nil)
		if err != nil {
			panic(err)
		}
		l = next
	}
	return l
}
