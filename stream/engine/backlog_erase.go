package engine

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"weir/protocol/legacy"
	"weir/stream/operator"
	"weir/stream/state"
)

// ForgetCorrections lets a view with a backlog skip the corrections of erased rows, with offsets
// from first to before end. It keeps those that take a row out of the view again. Finding them
// takes a search of all corrections, which it leaves to Purge. See forget for the results.
func (e *Engine) ForgetCorrections(id, in uint32, first, end int64, k *Backlogs) (found, ok bool) {
	v := e.rels[id].view
	c, stream, unfilled := v.cursor(), e.input(v, in).def.Of, false
	for i, log := range v.prog.Inputs {
		if !v.retracts || e.streamOf(v, log) != stream {
			continue
		}
		if unfilled = unfilled || v.unfilled(log); offsetColumn(e.input(v, log).def) >= 0 {
			first = max(first, c.next[i])
		}
	}
	switch {
	case k.Rules.Has(legacy.ErasureDiscardsTotals):
		return e.legacyForgetCorrections(v, in, first, end, k)
	case unfilled: // the copies with which its backfill would subtract rows are cleared
		e.suspend(v, v.reason)
		e.startOver(v, c.time, k)
		return true, true
	case first < end:
		key := binary.BigEndian.AppendUint64(changePrefix(keyErased, in), uint64(first))
		key = binary.BigEndian.AppendUint64(key, uint64(end))
		e.writeBacklog(v, state.Change{Key: key, Value: changePrefix(keyInserted, in)})
	}
	return false, true
}

// correctedOffset returns the offset of a correction's row, given the group of its key.
func correctedOffset(group []byte) int64 { return int64(binary.BigEndian.Uint64(group[8:])) }

// Purging reports whether a view's backlog may have corrections that it must skip. It cannot catch
// up until Purge has deleted them.
func (e *Engine) Purging(id uint32) bool { return e.rels[id].view.has(keyErased) }

// Purge continues the first search that ForgetCorrections has noted, as far as the budget allows.
// If it has deleted corrections, it returns their input and the end of the erased offsets.
func (e *Engine) Purge(id uint32, k *Backlogs) (in uint32, end int64, finished bool) {
	v := e.rels[id].view
	var note state.Change // its value is the key at which the search continues
	v.backlog.Accepted().ScanPrefix([]byte{keyErased}, func(key, from []byte) bool {
		note = state.Change{Key: slices.Clone(key), Value: slices.Clone(from)}
		return false
	})
	if !k.Afford(id, storeWork(1, 0)) {
		return 0, 0, false
	}
	in, offsets := binary.BigEndian.Uint32(note.Key[1:]), note.Key[len(note.Key)-16:]
	first, end := int64(binary.BigEndian.Uint64(offsets)), int64(binary.BigEndian.Uint64(offsets[8:]))
	gone, rest := e.search(v, changePrefix(keyInserted, in), note.Value, k, func(group []byte) bool {
		return first <= correctedOffset(group) && correctedOffset(group) < end
	})
	if len(gone) == 0 {
		end = 0
	}
	e.writeBacklog(v, state.AppendChange(gone, note.Key, rest)...)
	return in, end, rest == nil
}

// ForgetVersions removes from a view's backlog the versions of an erased primary key. It keeps the
// deletions, which end a version that the view may have. See forget for the results.
func (e *Engine) ForgetVersions(id, in uint32, key []byte, k *Backlogs) (found, ok bool) {
	sum := sha256.Sum256(key)
	prefix := append(changePrefix(keyInserted, in), sum[:]...)
	return e.forget(e.rels[id].view, prefix, k, func(rest []byte) bool { return rest[0] == 0 })
}

// forget deletes the entries of a backlog whose keys have a prefix and a rest that matches, and
// reports whether there were any. If ok is false, the budget did not suffice, and the caller must
// drop the whole backlog.
func (e *Engine) forget(v *view, prefix []byte, k *Backlogs, matches func(rest []byte) bool) (
	found, ok bool,
) {
	gone, rest := e.search(v, prefix, prefix, k, matches)
	if rest == nil && len(gone) > 0 {
		e.writeBacklog(v, gone...)
	}
	return len(gone) > 0, rest == nil
}

// search returns the deletions for forget, from a key on. rest is the key for which the budget did
// not suffice, or nil.
func (e *Engine) search(v *view, prefix, from []byte, k *Backlogs, matches func(rest []byte) bool) (
	gone []state.Change, rest []byte,
) {
	v.backlog.Accepted().Scan(from, state.Successor(prefix), func(key, entry []byte) bool {
		work := 1 + int64(len(entry))/ViewUnitBytes
		if matches(key[len(prefix):]) {
			gone, work = state.AppendChange(gone, slices.Clone(key), nil), work+operator.EntryWork
		}
		if !k.Afford(v.id, work) {
			rest = slices.Clone(key)
		}
		return rest == nil
	})
	return gone, rest
}
