package sql

import (
	"weir/stream/catalog"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
	"weir/stream/sql/rewrite"
)

// Query parses and binds a text that consists of one query, like Parse followed by Bind. A program
// that calls only Query does not link the code for other statements.
func Query(text string, cat *catalog.Catalog, opts Options) (q *Select, err error) {
	defer guard(&err)
	opts = metered(opts)
	raw, err := parse.Query(text, opts.Rules, opts.Meter)
	if err != nil {
		return nil, err
	}
	st, err := bind.Query(raw, cat, opts, rewrite.Counting(opts.Calls, opts.Meter, opts.Rules))
	if err != nil {
		return nil, err
	}
	return st.(*Select), nil
}
