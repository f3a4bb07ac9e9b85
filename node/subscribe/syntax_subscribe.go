package subscribe

import (
	"fmt"

	"weir/stream/sql/parse"
)

// subscribe reads SUBSCRIBE, from that word to the end of the statement.
func (r *reader) subscribe() (*subscribe, error) {
	st, query, err := r.changes()
	if err == nil {
		err = r.end()
	}
	if err != nil {
		return nil, err
	}
	st.Query = only(r.Text, query...) + st.asOf()
	return st, nil
}

// copy reads COPY (SUBSCRIBE ...) TO STDOUT: the session reads its options, over a SELECT 1.
func (r *reader) copy() (*subscribe, error) {
	r.At-- // at SUBSCRIBE
	st, query, err := r.changes()
	if err != nil {
		return nil, err
	}
	if !r.Sign(")") {
		return nil, r.Syntax()
	}
	st.Query = only(r.Text, query...) + st.asOf()
	st.Copy = only(
		r.Text, span{from: r.Tokens[0].Start, to: r.Tokens[1].End},
		span{from: r.Tokens[2].Start, to: r.Tokens[2].End, instead: "SELECT 1 "}, // as long as SUBSCRIBE
		span{from: r.Tokens[r.At-1].Start, to: r.Tokens[len(r.Tokens)-1].End},
	)
	return st, nil
}

func (s *subscribe) asOf() string {
	if s.AsOf < 0 {
		return ""
	}
	return fmt.Sprintf(" AS OF HEIGHT %d", s.AsOf)
}

// changes reads from SUBSCRIBE to the last of its clauses, and says where its query stands.
func (r *reader) changes() (st *subscribe, query []span, err error) {
	begin := r.Tokens[r.At]
	r.At++
	r.Word("to")
	if r.Sign("(") {
		query, err = r.query()
	} else {
		query, err = r.relation()
		table := span{from: begin.Start, to: begin.End, instead: "TABLE    "} // as long as SUBSCRIBE
		query = append([]span{table}, query...)
	}
	st = &subscribe{AsOf: -1, UpTo: -1}
	if err == nil {
		err = r.clauses(st)
	}
	return st, query, err
}

// query finds the parenthesis that closes the query, which the session reads.
func (r *reader) query() ([]span, error) {
	first := r.At
	for depth := 1; !r.Done(); r.At++ {
		if t := r.Tokens[r.At]; t.Kind != parse.Sign {
			continue
		} else if t.Text == "(" {
			depth++
		} else if t.Text == ")" {
			depth--
		}
		if depth > 0 {
			continue
		}
		if r.At == first {
			break
		}
		r.At++
		return []span{{from: r.Tokens[first].Start, to: r.Tokens[r.At-2].End}}, nil
	}
	return nil, r.Syntax()
}

// relation reads the name of a relation, perhaps with its schema.
func (r *reader) relation() ([]span, error) {
	first := r.At
	for {
		if _, err := r.Name(); err != nil {
			return nil, err
		}
		if !r.Sign(".") {
			return []span{{from: r.Tokens[first].Start, to: r.Tokens[r.At-1].End}}, nil
		}
	}
}

// clauses reads what may follow the query, in any order.
func (r *reader) clauses(st *subscribe) (err error) {
	with := false
	for err == nil {
		switch {
		case !st.Upsert && r.Word("envelope"):
			if st.Upsert = true; !r.Word("upsert") {
				return r.Syntax()
			}
		case st.AsOf < 0 && r.Word("as", "of", "height"):
			st.AsOf, err = r.height()
		case st.UpTo < 0 && r.Word("up", "to", "height"):
			st.UpTo, err = r.height()
		case !with && !r.Done() && r.Tokens[r.At].Text == "with":
			with = true
			err = r.options(st.option(r))
		default:
			if st.AsOf >= 0 && st.UpTo >= 0 && st.UpTo < st.AsOf {
				return r.refuse(r.At-1, "22023", "UP TO HEIGHT is below AS OF HEIGHT", "")
			}
			return nil
		}
	}
	return err
}

func (s *subscribe) option(r *reader) func(name string) error {
	return func(name string) error {
		on := true
		var err error
		switch name {
		case "snapshot":
			on, err = r.truth()
			s.NoSnapshot = !on
		case "progress":
			s.Progress, err = r.truth()
		default:
			return r.unknown(name, "The options are SNAPSHOT and PROGRESS.")
		}
		return err
	}
}
