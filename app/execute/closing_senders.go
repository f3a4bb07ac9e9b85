package execute

import (
	"maps"
	"slices"
	"strings"

	"weir/app/joint"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
)

// An error relation has the values of a failed row, but not its sender. A closing finds that in the
// log of the stream from which the values come, beginning with the newest rows.

const (
	// MaxSenderWork is the work after which a closing reads no more of streams to find senders.
	MaxSenderWork = 1 << 18
	// senderChunk is the number of a stream's offsets that it reads at a time.
	senderChunk = 2048
)

// senderSearch looks for the rows of one stream that have the values of a failed row.
type senderSearch struct {
	missing int64 // of as many as have failed; negative if more have these values
	roles   []string
}

// streamSearch has the searches in one stream that compare the same columns, by their values.
type streamSearch struct {
	stream  *catalog.Relation
	columns []int
	decides bool // see failure.Origin.Decides
	wanted  map[string]*senderSearch
}

// attribute counts failed rows by view, SQLSTATE and producers.
func (r *closingRun) attribute(failed []sysunits.FailedGroup) (out []joint.FailedRows) {
	searches := r.findSenders(failed)
	index := map[string]int{}
	add := func(f joint.FailedRows) {
		if at, known := index[f.Key()]; known {
			out[at].Rows += f.Rows
		} else if f.Rows > 0 {
			index[f.Key()], out = len(out), append(out, f)
		}
	}
	for i, g := range failed {
		rest := joint.FailedRows{Failure: g.Failure, SQLState: g.SQLState, Producers: r.owners(g.Inputs)}
		for k, example := range g.Examined {
			if roles := sendersOf(searches[[2]int{i, k}]); roles != nil {
				sent := rest
				sent.Rows, sent.Producers, sent.Traced = example.Weight, roles, true
				rest.Rows -= example.Weight
				add(sent)
			}
		}
		add(rest)
	}
	return out
}

func (r *closingRun) owners(inputs []uint32) (roles []string) {
	for _, id := range inputs {
		for _, in := range r.inputsOf(r.s.Catalog().Source(id)) {
			roles = append(roles, in.Owner)
		}
	}
	slices.Sort(roles)
	return slices.Compact(roles)
}

// sendersOf returns the roles that the searches for one failed row have found. If more rows have
// its values than have failed, it is not known which of several roles have sent the failed ones.
func sendersOf(searches []*senderSearch) (roles []string) {
	for _, s := range searches {
		if s.missing < 0 && len(s.roles) > 1 {
			return nil
		}
		roles = append(roles, s.roles...)
	}
	slices.Sort(roles)
	return slices.Compact(roles)
}

// findSenders returns the searches for each examined row, by its group and its index in that.
func (r *closingRun) findSenders(failed []sysunits.FailedGroup) map[[2]int][]*senderSearch {
	found := map[[2]int][]*senderSearch{}
	var streams []*streamSearch
	for i, g := range failed {
		for _, origin := range g.Origins {
			if r.s.Restricting(origin.Stream.ID, r.sc.Role) != nil {
				continue
			}
			byWidth := map[int]*streamSearch{} // only the first columns of a long row are known
			for k, example := range g.Examined {
				r.s.Budget.Charge(1, 0)
				columns, values := origin.Select(example.Values)
				if columns == nil {
					continue
				}
				if byWidth[len(columns)] == nil {
					byWidth[len(columns)] = &streamSearch{
						origin.Stream, columns, origin.Decides(columns), map[string]*senderSearch{},
					}
				}
				wanted, key := byWidth[len(columns)].wanted, string(row.AppendRowDatums(nil, values))
				if wanted[key] == nil {
					wanted[key] = &senderSearch{}
				}
				wanted[key].missing += int64(example.Weight)
				found[[2]int{i, k}] = append(found[[2]int{i, k}], wanted[key])
			}
			for _, width := range slices.Sorted(maps.Keys(byWidth)) {
				streams = append(streams, byWidth[width])
			}
		}
	}
	end := r.s.Budget.Remaining() - MaxSenderWork
	for i, s := range streams {
		left := r.s.Budget.Remaining()
		if !r.search(s, left-(left-end)/int64(len(streams)-i)) && !s.decides {
			for _, key := range slices.Sorted(maps.Keys(s.wanted)) {
				s.wanted[key].roles = nil // the failed row may be an older one
			}
		}
	}
	return found
}

// search reads a stream backwards until it has certainly found the failed rows, or the budget has
// fallen to floor. It reports whether it has seen all rows that the stream has ever had.
func (r *closingRun) search(s *streamSearch, floor int64) (whole bool) {
	log, history := r.s.Base.Log(units.Log(s.stream.ID)), r.s.QueryEnv(nil).History
	if log == nil { // the script has created the stream
		return false
	}
	first, hi, open := int64(log.Kept().Offset), int64(log.Next()), len(s.wanted)
	for ; hi > first && open > 0; hi -= senderChunk {
		for after, more := max(hi-senderChunk, 0)-1, true; more && after < hi-1; {
			if r.s.Budget.Remaining() <= floor {
				return false
			}
			var rows *batch.Batch
			rows, after, more, _ = history.Rows(s.stream.ID, after, int(hi-1-after)) // errors are faults
			r.s.Budget.Charge(int64(1+rows.Len/8), 0)
			open -= r.match(s, rows, hi)
		}
	}
	return hi <= 0 && first == 0
}

// match notes the senders of the wanted rows below an offset, and returns how many searches that
// has completed.
func (r *closingRun) match(s *streamSearch, rows *batch.Batch, below int64) (completed int) {
	corrections, compared := r.s.Catalog().CorrectionsOf(s.stream), rows.Project(s.columns)
	for i := range rows.Len {
		one := s.wanted[string(row.AppendRowDatums(nil, compared.Row(i)))]
		if one == nil {
			continue
		}
		hidden := rows.Row(i)[len(s.stream.Columns):]
		offset := hidden[catalog.HiddenOffset]
		if offset.I >= below || corrections != nil &&
			r.s.Overlay(units.RowsOf(corrections)).Get([]byte(keyOf(offset))) != nil {
			continue
		}
		role, _, _ := strings.Cut(hidden[catalog.HiddenProducer].S, "/")
		if !slices.Contains(one.roles, role) {
			one.roles = append(one.roles, role)
		}
		if one.missing--; one.missing == 0 && s.decides {
			completed++
		}
	}
	return completed
}
