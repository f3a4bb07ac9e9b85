package bind

import (
	"slices"

	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/texttype"
	"weir/stream/value"
)

// Some values are stored as text but are not ordered like their text (see plan.HasSortKey).
// Comparisons use sort keys for them, and so do sorts, through Rank.

// sortRanks implements order.Ranks. Sorts compare keys, so unlike comparisons they also need the
// ranks of the lower bounds of arrays (see value.RankBounds).
type sortRanks struct{ b *binder }

func (r sortRanks) HasRank(t value.Type) bool { return plan.HasRank(t) || r.ranksBounds(t) }

func (r sortRanks) Rank(e expr.Expr) expr.Expr {
	return r.mapBounds(library.RankBounds, r.b.rank(e))
}

func (r sortRanks) Unrank(rank expr.Expr, t value.Type) expr.Expr {
	return r.b.unrank(r.mapBounds(library.UnrankBounds, rank), t)
}

func (r sortRanks) ranksBounds(t value.Type) bool {
	return !r.b.rules.Has(legacy.ArrayOrderIgnoresBounds) && plan.HasArray(t)
}

func (r sortRanks) mapBounds(function string, e expr.Expr) expr.Expr {
	if !r.ranksBounds(e.Type()) {
		return e
	}
	return hiddenCall(function, e.Type(), e)
}

var byteaType = value.Of(value.Bytea)

// sortKey returns an expression whose order is that of e. If there is none, it records the error
// for resolveOrder to return.
func (b *binder) sortKey(e expr.Expr) expr.Expr {
	key, err := b.sortKeyOf(e, 0)
	if err != nil {
		b.sortErr = err
		return e
	}
	return key
}

func (b *binder) sortKeyOf(e expr.Expr, at int) (expr.Expr, error) {
	t := e.Type()
	switch s := t.Spelling(); {
	case t.Kind != value.Text:
	case t.IsJSON(): // unordered in PostgreSQL, but earlier releases returned jsonb here
		return b.castTo(scalar{expr: e}, value.Of(value.JSONB), true)
	case s == texttype.Inet || s == texttype.CIDR || s == texttype.TimeTZ || s == texttype.TID:
		return &expr.Call{Fn: texts.SortKey, Args: []expr.Expr{e}, T: byteaType}, nil
	}
	if name, ok := b.language(t); ok && t.Kind == value.Text {
		return &expr.Call{Fn: texts.CollationKey, Args: []expr.Expr{e, name}, T: byteaType}, nil
	}
	return nil, b.noOrder(t, at)
}

func (b *binder) noOrder(t value.Type, at int) error {
	what := t.String()
	if t.Collation() > 0 {
		what += " with COLLATE"
	}
	return b.unsupported(at, "ordering values of type "+what+" is",
		`Order by their parts, or by their text: x::text COLLATE "C".`)
}

// fromSortKey is the inverse of sortKey.
func (b *binder) fromSortKey(key expr.Expr, t value.Type) expr.Expr {
	if key.Type().Kind == value.Bytea {
		return &expr.Call{Fn: texts.SortedText, Args: []expr.Expr{key}, T: t}
	}
	e, err := b.castTo(scalar{expr: key}, t, true)
	if err != nil {
		b.sortErr = err
		return key
	}
	return e
}

// byArea reports whether PostgreSQL considers values of type t equal if their sizes are equal.
func byArea(t value.Type) bool {
	s := t.Spelling()
	return s == texttype.Box || s == texttype.Circle || s == texttype.Path
}

// applyToSortKeys binds a comparison, greatest or least over sort keys. ok is false if the call
// does not need sort keys.
func (b *binder) applyToSortKeys(
	at int, name string, args []scalar,
) (s scalar, ok bool, err error) {
	i := slices.IndexFunc(args, func(s scalar) bool { return plan.HasSortKey(s.typ()) })
	if i < 0 || b.rules.Has(legacy.TextBackedSortsAsText) || args[i].typ().IsJSON() {
		return s, false, nil
	}
	t, extreme := args[i].typ(), name == "greatest" || name == "least"
	switch {
	case (name == "=" || name == "<>") && byArea(t):
		return s, true, b.unsupported(at, "comparing values of type "+t.String()+" is",
			"PostgreSQL compares their sizes. To compare their coordinates, cast both to text.")
	case name == "width_bucket":
		return s, true, b.noOrder(t, at)
	case !extreme && !isOrdering(name):
		return s, false, nil
	}
	keys, err := b.unifyCollations(args, at)
	keys = slices.Clone(keys)
	for k := 0; k < len(keys) && err == nil; k++ {
		if keys[k], err = b.coerceUntyped(keys[k], t); err == nil {
			keys[k].expr, err = b.operandKey(keys[k], t, at)
		}
	}
	if err == nil {
		s, err = b.applyBuiltin(at, name, keys)
	}
	switch common, ok := b.commonTextBacked(args); {
	case err != nil || !extreme:
	case ok && isNetwork(common): // the keys are those of inet
		inet := scalar{expr: b.fromSortKey(s.expr, value.Spelled(texttype.Inet)), at: at}
		s.expr, err = b.castTo(inet, common, true)
	default:
		s.expr = b.fromSortKey(s.expr, t)
	}
	return s, true, err
}

// operandKey returns the sort key of a value that is compared with one of type t.
func (b *binder) operandKey(s scalar, t value.Type, at int) (e expr.Expr, err error) {
	switch have := s.typ(); {
	case t.HoldsRows() && have.HoldsRows():
		if e, err = b.castTo(s, t, true); err != nil {
			return nil, err
		}
		return b.rank(e), b.sortErr
	case have.Kind != t.Kind && (t.Spelling() != texttype.TimeTZ || have.Kind != value.Time):
		return nil, b.errorf(at, "42883", "operator does not exist for %s and %s", t, have)
	case t.Spelling() == texttype.CIDR:
		t = value.Spelled(texttype.Inet)
	}
	if e, err = b.castTo(s, t, true); err != nil {
		return nil, err
	}
	return b.sortKeyOf(e, at)
}

// quantifiedOperands prepares text-backed and char(n) operands of x op ANY (array) and x op ALL
// (array).
func (b *binder) quantifiedOperands(op string, x, array scalar) (_, _ scalar, err error) {
	for _, s := range []scalar{x, array} {
		_, language := b.language(s.typ())
		if !b.rules.Has(legacy.TextBackedSortsAsText) && plan.HasSortKey(s.typ()) &&
			(isOrdering(op) || language && (op == "~~*" || op == "!~~*")) {
			return x, array, b.unsupported(s.at, op+" ANY or ALL over an array of these values is",
				"Write the comparisons out, or use a subquery.")
		}
	}
	t := x.typ()
	_, blanks := t.Length()
	if !b.rules.Has(legacy.ArrayOperandsNotNormalised) && isEqualityOperator(op) && t.Spelling() > 0 &&
		t.Bits() == 0 {
		array, err = b.coerceUntyped(array, value.ArrayOf(t))
	}
	if err != nil || !blanks {
		return x, array, err
	}
	padded, err := b.padChars(op, []scalar{x})
	if err != nil {
		return x, array, err
	}
	return padded[0], array, nil
}

// withoutCollationC removes COLLATE "C" from the operands of a comparison. It has no effect there,
// and would prevent the use of indexes on the column.
func withoutCollationC(name string, args []scalar) []scalar {
	for i, s := range args {
		c, ok := s.expr.(*expr.Coalesce)
		if ok && len(c.Args) == 1 && c.T.Collation() == value.CollationC &&
			(isOrdering(name) || isEqualityOperator(name)) && c.Args[0].Type().Collation() == 0 {
			args = slices.Clone(args)
			args[i].expr = c.Args[0]
		}
	}
	return args
}
