package bind

import (
	"math"
	"slices"
	"strings"

	"weir/internal/sqlquote"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// Session settings such as the time zone enter a plan as a constant last argument of the calls that
// depend on them, so the plan has the same meaning wherever it runs. Such a call is the "local
// form" of the function (see library.LocalOf). Defaults, functions and plain views instead follow
// the settings of the session that uses them, so they store a call of library.SettingsFunc as that
// argument.

// followsSession reports whether the expression being bound will be stored and evaluated under the
// settings of other sessions.
func (b *binder) followsSession() bool { return b.inPlainView || b.inDefault || b.function != nil }

// mayBeZoned reports whether the expression being bound can run in a time zone other than UTC.
func (b *binder) mayBeZoned() bool {
	return b.rules.Supports(feature.SessionZones) &&
		(b.followsSession() || b.opts.Settings.Zone() != nil)
}

// tracing reports whether uses of the settings are recorded, which is the case if any setting
// differs from its default.
func (b *binder) tracing() bool { return b.opts.Settings != value.Settings{} }

// localLiteral parses a literal of a type whose input format depends on the settings.
func (b *binder) localLiteral(text string, t value.Type, at int) (value.Datum, error) {
	b.Pay(exprTicks + len(text))
	if err := b.checkArrayLiteral(text, t); err != nil {
		return value.Datum{}, err
	}
	if x := b.expansion; x != nil && x.literals != nil {
		d, err := b.parseUnder(*x.literals, text, t)
		if err != nil {
			return d, err
		}
		return d, nil
	}
	settings := b.opts.Settings
	if b.inStandardBody() {
		settings = RecordedSettings(b.routine.unit.Function.Options)
	}
	d, err := b.parseUnder(settings, text, t)
	if err != nil {
		return d, err
	}
	listed := b.routine != nil && b.routine.ListsLiterals
	if !listed && b.opts.Settings.Only(t.InputAspects()) != (value.Settings{}) {
		plain, err := b.parseUnder(value.Settings{}, text, t)
		listed = err != nil || plain != d
	}
	if listed {
		b.info.SettingUses = append(b.info.SettingUses,
			statement.SettingUse{At: at, Literal: text, Value: value.Format(d)})
	}
	return d, b.checkFinite(d)
}

// otherSettings differ from the defaults in every way that matters to a literal.
var otherSettings, _ = value.ReadSettings(
	value.TimeZone + "=Asia/Tokyo;" + value.DateStyle + "=ISO, DMY;" +
		value.IntervalStyle + "=sql_standard")

// readsLate reports whether a literal must be parsed under the settings of each caller. PostgreSQL
// does that in the string body of a function. An IMMUTABLE one promises that it does not matter.
func (b *binder) readsLate(text string, t value.Type) bool {
	if !b.lateLiterals || t.InputAspects() == 0 {
		return false
	}
	b.Pay(2 * (exprTicks + len(text)))
	usual, usualErr := b.parseUnder(value.Settings{}, text, t)
	other, otherErr := b.parseUnder(otherSettings, text, t)
	return (usualErr == nil) != (otherErr == nil) || usualErr == nil && usual != other
}

// readsLocally reports whether literals of type t must be parsed by localLiteral.
func (b *binder) readsLocally(t value.Type) bool {
	if t.Kind == value.Time {
		return b.rules.Supports(feature.ExtendedArguments)
	}
	return t.InputAspects() != 0 && (b.rules.Supports(feature.SessionZones) || b.tracing())
}

// checkFinite rejects an infinite date or timestamp unless the protocol version has them.
func (b *binder) checkFinite(d value.Datum) error {
	if b.rules.Supports(feature.InfiniteTimes) || !d.HasInfinite() {
		return nil
	}
	return value.ErrInfinite
}

// localize returns the local form of a call if it depends on the settings, and the call itself
// otherwise. It also applies exact. args are the scalars of its arguments, if known.
func (b *binder) localize(call *expr.Call, args ...scalar) expr.Expr {
	if b.exact(call); !b.rules.Supports(feature.SessionZones) && (!b.tracing() || b.followsSession()) {
		return call
	}
	types := make([]value.Type, len(call.Args))
	for i, a := range call.Args {
		types[i] = a.Type()
	}
	d := library.DependenceOf(call.Fn, types, call.T)
	if id, ok := library.ExtendedCast(call.Fn, call.T); ok &&
		b.rules.Supports(feature.ExtendedArguments) {
		var settings expr.Expr = expr.Const{D: value.NewText(""), T: textType}
		if d.Aspects != 0 {
			settings, _ = b.settingsArg(d.Aspects)
		}
		return &expr.Call{Fn: id, Args: append(slices.Clip(call.Args), settings), T: call.T}
	}
	if d == (library.Dependence{}) || b.ignoresSettings(call) {
		return call
	}
	settings, ok := b.settingsArg(d.Aspects)
	if !ok && !(d.Infinity && b.rules.Supports(feature.InfiniteTimes)) {
		return call
	}
	return &expr.Call{
		Fn: library.LocalOf(call.Fn), Args: append(slices.Clip(call.Args), settings), T: call.T,
	}
}

// settingsArg returns the last argument of a local form. ok is false if all relevant settings have
// their defaults.
func (b *binder) settingsArg(aspects value.Aspects) (_ expr.Expr, ok bool) {
	if b.followsSession() && b.rules.Supports(feature.SessionZones) {
		return &expr.Call{Fn: library.SettingsFunc, T: textType}, true
	}
	text := b.opts.Settings.Only(aspects).String()
	if ok = text != "" && !b.followsSession(); ok {
		b.info.SettingUses = append(b.info.SettingUses, statement.SettingUse{})
	}
	return expr.Const{D: value.NewText(text), T: textType}, ok
}

// ignoresSettings reports whether the constant arguments of a call make it independent of the
// settings. Such a call keeps its ordinary form, which watermark propagation, band joins and
// vectorized kernels recognise.
func (b *binder) ignoresSettings(call *expr.Call) bool {
	name, _, _ := strings.Cut(string(call.Fn), "(")
	switch name {
	case "add", "sub":
		at := slices.IndexFunc(call.Args, func(e expr.Expr) bool {
			return e.Type().Kind == value.Interval
		})
		d, constant := b.constantOf(call.Args[at])
		fixed := false
		if z := b.opts.Settings.Zone(); z != nil && !b.followsSession() {
			_, fixed = z.Fixed()
		}
		return constant && d.V.Months == 0 && (d.V.Days == 0 || fixed)
	case "extract", "date_part":
		field, constant := call.Args[0].(expr.Const)
		return constant && value.DateFieldNamed(field.D.S).IgnoresZone()
	case "to_timestamp":
		seconds, _ := call.Args[0].(expr.Const)
		return len(call.Args) == 1 && !math.IsInf(seconds.D.F, 0)
	}
	return false
}

// localizeSet is like Localize for a set-returning function.
func (b *binder) localizeSet(call plan.SetCall) plan.SetCall {
	if !library.HasLocalSet(call.Fn) {
		return call
	}
	if step, ok := call.Args[len(call.Args)-1].(expr.Const); ok &&
		strings.HasPrefix(string(call.Fn), "generate_series") && step.D.V.Months|step.D.V.Days == 0 {
		return call
	}
	if settings, ok := b.settingsArg(value.ZoneOffset); ok {
		call.Fn, call.Args = library.LocalOf(call.Fn), append(slices.Clip(call.Args), settings)
	}
	return call
}

// localJSON converts to text those arguments of a JSON aggregate that the aggregate would otherwise
// format with the default settings. Arrays, records and floats need no conversion here, since they
// go through to_jsonb anyway.
func (b *binder) localJSON(args []scalar) (out []scalar, err error) {
	out = slices.Clone(args)
	for i, s := range args {
		k := s.typ().Kind
		if k != value.TimestampTZ && k != value.Interval && k != value.Bytea && !k.Ranged() ||
			!(b.followsSession() && b.rules.Supports(feature.SessionZones)) &&
				b.opts.Settings.Only(s.typ().OutputAspects()) == (value.Settings{}) {
			continue
		}
		if s, err = b.apply(s.at, "to_jsonb", s); err != nil {
			return nil, err
		}
		top := scalar{expr: expr.Const{D: value.NewText("{}")}, at: s.at}
		if out[i], err = b.apply(s.at, "#>>", s, top); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// castTimeTZ casts a time, timestamptz or text to timetz by way of its text form, which must have
// the session's UTC offset.
func (b *binder) castTimeTZ(s scalar) (expr.Expr, error) {
	settings := b.opts.Settings
	defer func() { b.opts.Settings = settings }()
	b.opts.Settings = settings.Only(value.ZoneOffset)
	text, err := b.castTo(s, textType, true)
	if err != nil {
		return nil, err
	}
	if s.typ().Kind == value.TimestampTZ { // the text already includes the offset
		return &expr.Call{Fn: library.CastID(value.Text), Args: []expr.Expr{text}, T: value.TimeTZ()}, nil
	}
	return b.applyTypmod(text, value.TimeTZ(), true), nil
}

// applySettings adapts a stored expression to the settings of this statement. definition is the SQL
// text of the object that stores the expression.
//
// Protocol versions 1 and 2 stored calls in their ordinary form, and stored AT TIME ZONE 'UTC' as a
// cast. If a definition contains that clause, its casts between the timestamp types therefore stay
// in UTC.
func (b *binder) applySettings(e expr.Expr, definition string) expr.Expr {
	if !b.rules.Supports(feature.SessionZones) && !b.tracing() || definition == "" {
		// the node's system functions have no SQL text
		return e
	}
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		call, ok := e.(*expr.Call)
		switch {
		case !ok || len(call.Args) == 0:
			return e
		case followsSession(call.Args):
			return b.localize(call.WithoutSettings())
		case !b.tracing() || castsTimestamp(call) && ConvertsToUTC(definition):
			return e
		}
		return b.localize(call)
	})
}

// applySettingsToPlan is like applySettings for the plan of a plain view.
func (b *binder) applySettingsToPlan(n plan.Node, definition string) plan.Node {
	if !b.rules.Supports(feature.SessionZones) && !b.tracing() {
		return n
	}
	kids := slices.Clone(n.Children())
	for i, c := range kids {
		kids[i] = b.applySettingsToPlan(c, definition)
	}
	if len(kids) > 0 {
		n = n.With(kids)
	}
	if es := slices.Clone(n.Scalars()); len(es) > 0 {
		for i, e := range es {
			es[i] = b.applySettings(e, definition)
		}
		n = n.WithScalars(es)
	}
	n = b.inSessionZone(n)
	f, ok := n.(*plan.Flatten)
	if !ok {
		return n
	}
	out := *f
	out.Calls = slices.Clone(f.Calls)
	for i, c := range out.Calls {
		if followsSession(c.Args) {
			c.Fn, _ = library.BaseOf(c.Fn)
			c.Args = c.Args[:len(c.Args)-1]
		}
		out.Calls[i] = b.localizeSet(c)
	}
	return &out
}

// followsSession reports whether the last argument is the placeholder for the session's settings.
func followsSession(args []expr.Expr) bool {
	if len(args) == 0 {
		return false
	}
	last, ok := args[len(args)-1].(*expr.Call)
	return ok && last.Fn == library.SettingsFunc
}

func castsTimestamp(call *expr.Call) bool {
	return call.Fn == "cast(timestamp):timestamptz" || call.Fn == "cast(timestamptz):timestamp"
}

// ConvertsToUTC reports whether the canonical text of a definition contains any form of AT TIME
// ZONE 'UTC', or a temporal join, which interprets a timestamp as UTC.
func ConvertsToUTC(definition string) bool {
	text := strings.ReplaceAll(txt.ToLower(definition), " ", "")
	if strings.Contains(text, "system_time") {
		return true
	}
	return slices.ContainsFunc([]string{"'utc'", "'gmt'", "'z'"}, func(zone string) bool {
		//weir:superlinear zone is one of the constants above
		return strings.Contains(text, "timezone"+zone) || strings.Contains(text, "timezone("+zone)
	})
}

// inUTC converts between the timestamp types as AT TIME ZONE 'UTC' does.
func (b *binder) inUTC(s scalar, to value.Kind) (expr.Expr, error) {
	e, err := b.castTo(s, value.Of(to), true)
	call, ok := e.(*expr.Call)
	if err != nil || !ok || call.WithoutSettings() == call {
		return e, err
	}
	if !b.followsSession() {
		// Undo the use that the cast recorded.
		b.info.SettingUses = b.info.SettingUses[:len(b.info.SettingUses)-1]
	}
	return call.WithoutSettings(), nil
}

// checkFrames rejects RANGE frames over timestamptz with offsets in days or months, if these differ
// between the session's time zone and UTC. Frames are computed in UTC.
func (b *binder) checkFrames(n plan.Node) (err error) {
	z := b.opts.Settings.Only(value.ZoneOffset).Zone()
	if z == nil || b.followsSession() {
		return nil
	}
	const year2000 = 946_684_800
	_, steady := z.Fixed()
	if b.rules.Has(legacy.RangeDaysIgnoreOldChanges) {
		steady = z.SteadySince(year2000)
	}
	plan.Walk(n, func(n plan.Node) {
		over, ok := n.(*plan.Over)
		if !ok || len(over.Keys) == 0 {
			return
		}
		for _, c := range over.Calls {
			for _, v := range [...]value.IntervalValue{c.Frame.Start.Offset.V, c.Frame.End.Offset.V} {
				if (v.Months != 0 || v.Days != 0 && !steady) &&
					over.Input.Schema()[over.Keys[0].Col].Type.Kind == value.TimestampTZ {
					err = b.unsupported(0, "RANGE with days or months over timestamptz in this time zone is",
						"Order by the local time, as in ORDER BY at::timestamp, or count hours.")
				}
			}
		}
	})
	return err
}

// WithExplicitLiterals writes the literals of a text so that all settings read them alike. The text
// began at byte offset start of the statement that has the uses.
func WithExplicitLiterals(text string, uses []statement.SettingUse, start int) string {
	tokens, _ := parse.Tokens(text)
	explicit := map[int]string{} // by token
	for _, use := range uses {
		i, _ := slices.BinarySearchFunc(tokens, use.At-start,
			func(t parse.Token, at int) int { return t.Start - at })
		for i < len(tokens) && tokens[i].Kind != parse.String { // skip the name of a type
			i++
		}
		if use.Value != "" && i < len(tokens) && tokens[i].Text == use.Literal {
			explicit[i] = sqlquote.Literal(use.Value)
		}
	}
	var out strings.Builder
	done := 0
	for i, t := range tokens {
		if literal, ok := explicit[i]; ok {
			out.WriteString(text[done:t.Start] + literal)
			done = t.End
		}
	}
	return out.String() + text[done:]
}
