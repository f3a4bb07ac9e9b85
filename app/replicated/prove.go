package replicated

import (
	"errors"
	"fmt"

	"weir/app/logproof"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/ledger/tree"
	"weir/stream/access"
	"weir/stream/catalog"
)

// ProveLog proves the rows that a query needs of a relation whose rows lie in a log, in at most
// limit bytes.
//
// Errors: 55000 for rows that were forgotten or erased, 54000 for too many; those of a damaged
// store.
func (s *Snapshot) ProveLog(span access.Span, limit int) (*logproof.Proof, error) {
	def := s.Catalog.ByID(span.Relation)
	stream := def
	if def.Of != 0 {
		stream = s.Catalog.ByID(def.Of)
	}
	log := logproof.Log{Log: s.Log(units.Log(stream.ID))}
	log.Erased = func(at uint64) *logproof.Erased { return s.ErasedLeaf(stream.ID, at) }
	p, err := log.Prove(logproof.Question{Kind: def.Shown(), Span: span}, limit)
	var forgotten *logproof.Forgotten
	var erased *logproof.Erased
	switch {
	case errors.As(err, &forgotten):
		return nil, tooMany(def, "55000",
			txt.Sprintf("the answer needs rows below offset %d, which %q no longer has",
				forgotten.Kept, stream.Name),
			fmt.Sprintf("Ask only for stored rows: WHERE weir_offset >= %d.", forgotten.Kept))
	case errors.As(err, &erased):
		hint := fmt.Sprintf(
			"Ask only for rows before or after them: WHERE weir_offset < %d, or weir_offset > %d.",
			erased.First, erased.Last)
		if erased.First == 0 {
			hint = fmt.Sprintf("Ask only for later rows: WHERE weir_offset > %d.", erased.Last)
		}
		return nil, tooMany(def, "55000",
			txt.Sprintf("the answer needs rows of %q that were erased: offsets %d to %d", stream.Name,
				erased.First, erased.Last), hint)
	case errors.Is(err, logproof.ErrTooLarge):
		return nil, tooMany(def, "54000",
			txt.Sprintf("the proof of the rows of %q is larger than %d MiB", def.Name, tree.ProofMax>>20),
			fmt.Sprintf("Ask for fewer rows: restrict weir_offset, which goes from %d to %d.",
				log.Kept().Offset, max(log.Next(), 1)-1))
	}
	return p, err
}

// ErasedLeaf is the erasure that covers a leaf of a stream's log, nil if none does. Erasures
// of later blocks count from their deadline on.
func (s *Snapshot) ErasedLeaf(stream uint32, leaf uint64) *logproof.Erased {
	e := sysunits.ErasedAt(s.erased[stream], leaf)
	if e == nil {
		e = s.later.expired(units.Log(stream), leaf)
	}
	if e == nil {
		return nil
	}
	return &logproof.Erased{First: e.Offset, Last: e.Last - 1}
}

// tooMany refuses to prove more rows than can be.
func tooMany(def *catalog.Relation, state, message, hint string) *tx.Reject {
	rej := tx.RejectSQL(state, message)
	if rej.Hint = hint; def.Kind == catalog.Rejected {
		rej.Hint = "Rejected rows have no offset, so a query cannot ask for fewer."
	}
	return rej
}
