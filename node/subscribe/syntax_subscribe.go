package subscribe

import (
	"fmt"

	"weir/stream/sql/parse"
)

// subscribe parses from the keyword SUBSCRIBE to the end of the statement.
func (r *reader) subscribe() (*subscribeStmt, error) {
	st, query, err := r.changes()
	if err == nil {
		err = r.End()
	}
	if err != nil {
		return nil, err
	}
	st.Query = blankExcept(r.Text, query...) + st.asOf()
	return st, nil
}

// copy parses COPY (SUBSCRIBE ...) TO STDOUT. The session parses the options of COPY, with SELECT 1
// in place of the SUBSCRIBE.
func (r *reader) copy() (*subscribeStmt, error) {
	r.At-- // back to SUBSCRIBE
	st, query, err := r.changes()
	if err != nil {
		return nil, err
	}
	if !r.Sign(")") {
		return nil, r.Syntax()
	}
	st.Query = blankExcept(r.Text, query...) + st.asOf()
	st.Copy = blankExcept(
		r.Text, span{from: r.Tokens[0].Start, to: r.Tokens[1].End},
		// same length as SUBSCRIBE
		span{from: r.Tokens[2].Start, to: r.Tokens[2].End, instead: "SELECT 1 "},
		span{from: r.Tokens[r.At-1].Start, to: r.Tokens[len(r.Tokens)-1].End},
	)
	return st, nil
}

func (s *subscribeStmt) asOf() string {
	if s.AsOf < 0 {
		return ""
	}
	return fmt.Sprintf(" AS OF HEIGHT %d", s.AsOf)
}

// changes parses from SUBSCRIBE to the last of its clauses, and returns the spans of its query.
func (r *reader) changes() (st *subscribeStmt, query []span, err error) {
	begin := r.Tokens[r.At]
	r.At++
	r.Word("to")
	first := r.At
	inside, isQuery, err := r.Parentheses()
	if err == nil && !isQuery {
		_, err = r.QualifiedName()
	}
	switch {
	case err != nil:
		return nil, nil, err
	case !isQuery:
		query = []span{
			{from: begin.Start, to: begin.End, instead: "TABLE    "}, // same length as SUBSCRIBE
			{from: r.Tokens[first].Start, to: r.Tokens[r.At-1].End},
		}
	case inside == "":
		return nil, nil, parse.SyntaxError(r.Text, r.Tokens, r.At-1)
	default:
		query = []span{{from: r.Tokens[first+1].Start, to: r.Tokens[r.At-2].End}}
	}
	st = &subscribeStmt{AsOf: -1, UpTo: -1}
	return st, query, r.clauses(st)
}

// clauses parses the clauses after the query, in any order.
func (r *reader) clauses(st *subscribeStmt) (err error) {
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
				return r.Refuse(r.At-1, "22023", "UP TO HEIGHT is below AS OF HEIGHT", "")
			}
			return nil
		}
	}
	return err
}

func (s *subscribeStmt) option(r *reader) func(name string) error {
	return func(name string) error {
		on := true
		var err error
		switch name {
		case "snapshot":
			on, err = r.boolean()
			s.NoSnapshot = !on
		case "progress":
			s.Progress, err = r.boolean()
		default:
			return r.unknown(name, "The options are SNAPSHOT and PROGRESS.")
		}
		return err
	}
}
