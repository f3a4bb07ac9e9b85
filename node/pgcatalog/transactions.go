package pgcatalog

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// Transactions holds the values that the transaction ID functions return in one statement.
type Transactions struct {
	XactID uint64 // the current transaction's ID, or 0 if it has none
	// Statuses has an entry for each ID that the statement mentions, which is "" if this node cannot
	// know the status. It is nil if the statement asks for no status.
	Statuses map[uint64]string
}

// XactIDRequest specifies whether and how a statement asks for its transaction ID.
type XactIDRequest int

// The kinds of request: none, pg_current_xact_id_if_assigned, and pg_current_xact_id.
const (
	NoXactID XactIDRequest = iota
	XactIDIfAssigned
	AssignXactID
)

var (
	xactIDCall     = regexp.MustCompile(`(?i)\b(?:pg_current_xact_id|txid_current)(_if_assigned)?\b`)
	xactStatusCall = regexp.MustCompile(`(?i)\b(?:pg_xact_status|txid_status)\b`)
	digits         = regexp.MustCompile(`\b[0-9]+\b`)
)

// RequestsXactID reports whether and how text asks for its transaction ID.
func RequestsXactID(text string) (asks XactIDRequest) {
	for _, m := range xactIDCall.FindAllStringSubmatch(text, -1) {
		if m[1] == "" {
			return AssignXactID
		}
		asks = XactIDIfAssigned
	}
	return asks
}

// StatusCandidates returns the transaction IDs that a statement might pass to pg_xact_status: all
// integers in its text and its parameters. The result is nil only if the statement does not call
// that function.
func StatusCandidates(text string, args []value.Datum) []uint64 {
	if !xactStatusCall.MatchString(text) {
		return nil
	}
	found := digits.FindAllString(text, -1)
	for _, a := range args {
		found = append(found, string(value.AppendText(nil, a)))
	}
	out := []uint64{}
	for _, s := range found {
		id, err := strconv.ParseUint(strings.TrimSpace(s), 10, 63)
		if err == nil && !slices.Contains(out, id) {
			out = append(out, id)
		}
	}
	return out
}

// transactionFunctions returns the functions on transaction IDs, which have the type bigint.
func (t *tables) transactionFunctions() []*catalog.Function {
	current := null(number)
	if t.XactID != 0 {
		current = constant(int(t.XactID), value.Of(number))
	}
	status := t.statusExpr()
	return []*catalog.Function{
		function("pg_current_xact_id", current), function("pg_current_xact_id_if_assigned", current),
		function("txid_current", current), function("txid_current_if_assigned", current),
		function("pg_xact_status", status, number), function("txid_status", status, number),
	}
}

// statusExpr returns the body of pg_xact_status, which looks its argument up in Statuses. Statuses
// is still nil while a statement is only being described.
func (t *tables) statusExpr() expr.Expr {
	if t.Statuses == nil {
		return null(text)
	}
	candidates, known := map[string]string{}, map[string]string{}
	for id, status := range t.Statuses {
		key := strconv.FormatUint(id, 10)
		if candidates[key] = ""; status != "" {
			known[key] = status
		}
	}
	id := argument(0, number)
	return &expr.Case{
		Whens: []expr.Expr{call("is_null", id), call("?", object(candidates), cast(id, text))},
		Thens: []expr.Expr{null(text), lookup(known, id)}, T: value.Of(text),
		// An ID that comes from a row has not been looked up, and NULL would mean that its status is
		// unknowable. An invalid cast therefore raises an error.
		Else: cast(cast(call("||", cast(id, text), textOf("?")), number), text),
	}
}
