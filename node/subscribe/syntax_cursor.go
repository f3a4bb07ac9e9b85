package subscribe

import (
	"slices"
	"strconv"

	"weir/node/session"
	"weir/stream/sql/parse"
)

// declare parses DECLARE c CURSOR [WITH HOLD] FOR SUBSCRIBE ...
func (r *reader) declare() (*declareStmt, error) {
	r.At++
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	for r.Word("insensitive") || r.Word("asensitive") || r.Word("no", "scroll") {
		continue // these options describe every cursor in Weir
	}
	switch {
	case r.Word("binary"), r.Word("scroll"):
		return nil, r.Refuse(r.At-1, "0A000", "BINARY and SCROLL cursors are not supported", "")
	case r.Word("subscription", "cursor"):
		return nil, r.Refuse(r.At-2, "0A000", "SUBSCRIPTION CURSOR is not supported",
			"Use DECLARE c CURSOR FOR SUBSCRIBE v.")
	case !r.Word("cursor"):
		return nil, r.Syntax()
	}
	st := &declareStmt{Name: name, Hold: r.Word("with", "hold")}
	if !st.Hold {
		r.Word("without", "hold")
	}
	if !r.Word("for") || r.Done() {
		return nil, r.Syntax()
	}
	if t := r.Tokens[r.At]; t.Kind != parse.Word || t.Text != "subscribe" {
		return nil, r.Refuse(r.At, "0A000", "a cursor can only be declared for SUBSCRIBE",
			"Run the query directly. Its rows are sent as the client reads them.")
	}
	st.Of, err = r.subscribe()
	return st, err
}

// fetch parses FETCH [NEXT | n | ALL | FORWARD [n | ALL]] [FROM | IN] c [WITH (timeout = '1s')].
func (r *reader) fetch() (*fetchStmt, error) {
	r.At++
	st := &fetchStmt{Count: 1}
	if r.backward() {
		return nil, r.Refuse(r.At, "55000", "cursor can only scan forward", "")
	}
	// A cursor may be named next, all or forward.
	if last := r.At+1 >= len(r.Tokens) || r.Tokens[r.At+1].Text == "with"; !last && !r.Word("next") {
		r.Word("forward")
		text, number := r.Value(parse.Number)
		n, err := strconv.ParseInt(text, 10, 64)
		switch {
		case number && err != nil:
			return nil, r.Refuse(r.At-1, "22003", "the count of FETCH is out of range", "")
		case number:
			st.Count = n
		case r.Word("all"):
			st.Count = fetchAll
		}
	}
	if !r.Word("from") {
		r.Word("in")
	}
	var err error
	if st.Name, err = r.Name(); err != nil {
		return nil, err
	}
	err = r.options(func(name string) error {
		if name != "timeout" {
			return r.unknown(name, "The option is timeout.")
		}
		r.Sign("=")
		text, ok := r.Value(parse.String)
		if !ok {
			if text, ok = r.Value(parse.Number); !ok {
				return r.Syntax()
			}
		}
		st.Waits = true
		st.Timeout, err = session.ParseTime(name, text)
		return err
	})
	if err != nil {
		return nil, err
	}
	return st, r.End()
}

// backward reports whether the next token starts a direction other than forward.
func (r *reader) backward() bool {
	if r.At+1 >= len(r.Tokens) || r.Tokens[r.At+1].Text == "with" {
		return false // the token is the name of the cursor
	}
	t := r.Tokens[r.At]
	if t.Kind == parse.Sign {
		return t.Text == "-"
	}
	directions := []string{"prior", "first", "last", "absolute", "relative", "backward"}
	if t.Kind == parse.Word && slices.Contains(directions, t.Text) {
		return true
	}
	return r.Tokens[r.At].Text == "forward" && r.Tokens[r.At+1].Text == "-"
}

// close parses CLOSE c and CLOSE ALL.
func (r *reader) close() (*closeStmt, error) {
	r.At++
	if r.Word("all") {
		return &closeStmt{All: true}, r.End()
	}
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	return &closeStmt{Name: name}, r.End()
}
