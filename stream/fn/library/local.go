package library

import (
	"slices"
	"strings"

	"weir/stream/fn"
	"weir/stream/fn/times"
	"weir/stream/value"
)

// A function that depends on session settings uses the default settings. Its local form takes the
// settings as an additional last argument, formatted by value.Settings.String. For example,
// "local.cast(timestamptz,text):date" is "cast(timestamptz):date" evaluated in the time zone given
// by that argument.

const localPrefix = fn.LocalPrefix

// extendedPrefix replaces localPrefix in a cast from text that knows the zones of version 4.
const extendedPrefix = localPrefix + fn.ExtendedVariant

// SettingsFunc is a placeholder for the settings argument in stored expressions, such as column
// defaults, that use the settings of the session that evaluates them. The binder replaces it. If it
// is evaluated unreplaced, it returns the default settings.
const SettingsFunc fn.Func = "session_settings()"

func settingsFunctions() []*fn.Form {
	f := fn.Define("session_settings", value.Text,
		func(*fn.Context, []value.Datum) (value.Datum, *value.Error) { return value.NewText(""), nil })
	f.Hidden, f.Ambient = true, true
	return []*fn.Form{f.Safe()}
}

// LocalOf returns the ID of the local form of a scalar or set-returning function.
func LocalOf[ID fn.Func | fn.SetFunc](id ID) ID {
	return ID(localPrefix + strings.Replace(string(id), ")", ",text)", 1))
}

// ExtendedCast returns the local form of a cast from text that accepts all of PostgreSQL's time
// zones. ok is false unless id is a cast whose text can have a zone.
func ExtendedCast(id fn.Func, result value.Type) (_ fn.Func, ok bool) {
	if f := library.byID[id]; f == nil || !readsText(f) || !result.ReadsZone() {
		return id, false
	}
	return LocalOf(fn.ExtendedVariant + id), true
}

// BaseOf is the inverse of LocalOf and ExtendedCast. ok is false if id is not a local form.
func BaseOf[ID fn.Func | fn.SetFunc](id ID) (base ID, ok bool) {
	rest, ok := strings.CutPrefix(string(id), localPrefix)
	if !ok {
		return id, false
	}
	rest = strings.TrimPrefix(rest, fn.ExtendedVariant)
	head, tail, ok := strings.Cut(rest, ",text)")
	if !ok || strings.HasPrefix(rest, localPrefix) {
		return id, false
	}
	return ID(head + ")" + tail), true
}

// Dependence describes how a call depends on session settings.
type Dependence struct {
	Aspects value.Aspects
	// Infinity is set if only the local form can return infinite dates and timestamps.
	Infinity bool
}

// DependenceOf returns how a call with the given argument and result types depends on session
// settings. The result is zero if the function has no local form.
func DependenceOf(id fn.Func, args []value.Type, result value.Type) (d Dependence) {
	if strings.Contains(string(id), "_tz(") && library.byID[LocalOf(id)] != nil {
		return Dependence{Aspects: value.ZoneOffset}
	}
	if !slices.ContainsFunc(args, writesBySettings) && result.InputAspects() == 0 {
		return d
	}
	f, _ := library.find(id)
	if f == nil {
		return d
	}
	switch name := strings.TrimPrefix(f.Name, VariadicPrefix); {
	case library.inZone(id, f) != nil:
		if d.Aspects = value.ZoneOffset; fn.Original(name) == "to_char" {
			d.Aspects = value.ZoneLabel
		}
	case id == epochFunc:
		d.Infinity = true
	case readsText(f):
		d.Aspects = result.InputAspects()
		d.Infinity = d.Aspects&value.DateInput != 0
	case writesText(f) || writesJSON(f):
		for _, t := range args {
			d.Aspects |= t.OutputAspects()
		}
		if writesJSON(f) && !slices.ContainsFunc(args, value.Type.HoldsRanges) {
			d.Aspects &^= value.DateOutput
		}
	}
	return d
}

func writesBySettings(t value.Type) bool { return t.OutputAspects() != 0 }

const epochFunc fn.Func = "to_timestamp(float8)"

// readsText reports whether f is a cast that calls an input function.
func readsText(f *fn.Form) bool {
	return (f.Name == fn.CastName || strings.HasPrefix(f.Name, "read_array_")) &&
		fn.ElemOf(f.Args[0]) == value.Text
}

// writesText reports whether f calls the output functions of its arguments.
func writesText(f *fn.Form) bool {
	switch strings.TrimPrefix(f.Name, VariadicPrefix) {
	case fn.CastName:
		return fn.ElemOf(f.Result) == value.Text && fn.ElemOf(f.Args[0]) != value.Text
	case "concat", "concat_ws", "format", "quote_literal", "quote_nullable", "array_to_string":
		return true
	}
	return false
}

// writesJSON reports whether f converts its arguments to JSON.
func writesJSON(f *fn.Form) bool {
	return strings.Contains(f.Name, "json") && (f.Result == value.JSONB || f.Result == value.Text)
}

// inZone is like times.InZone, but also handles casts of arrays.
func (t *table) inZone(id fn.Func, f *fn.Form) times.Local {
	if f.Name != fn.CastName || !fn.IsArray(f.Args[0]) || !fn.IsArray(f.Result) {
		return times.InZone(fn.Func(strings.TrimSuffix(string(id), fn.WideSuffix)), f)
	}
	elem := fn.CastID(fn.ElemOf(f.Args[0]), fn.ElemOf(f.Result))
	if local := times.InZone(elem, t.byID[elem]); local != nil {
		return overElements(local, fn.ElemOf(f.Result))
	}
	return nil
}

func overElements(local times.Local, to fn.Shape) times.Local {
	return func(s value.Settings, x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		return castElems(func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return local(s, x, a)
		}, to)(x, a)
	}
}

// localScalar returns the implementation of the local form of f, or nil if f has none.
func (t *table) localScalar(id fn.Func, f *fn.Form, extended bool) times.Local {
	readLocal := reader(value.Settings.ParseLegacy)
	if extended {
		if readLocal = reader(value.Settings.Parse); !readsText(f) {
			return nil
		}
	}
	if local := t.inZone(id, f); local != nil {
		return local
	}
	output := value.Settings.Output
	switch {
	case id == epochFunc:
		return times.FromEpoch
	case readsText(f) && fn.IsArray(f.Args[0]) && fn.IsArray(f.Result):
		return overElements(readLocal, fn.ElemOf(f.Result))
	case readsText(f) && !fn.IsArray(f.Args[0]):
		return readLocal
	case writesJSON(f):
		output = value.Settings.OutputJSON
	case !writesText(f):
		return nil
	}
	return func(s value.Settings, x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		texts := make([]value.Datum, len(a))
		for i, d := range a {
			texts[i] = output(s, d)
		}
		d, err := f.Scalar(x, texts)
		if err == nil && !x.Fits(len(d.S)) {
			return value.NullDatum, x.TooLong()
		}
		return d, err
	}
}

func reader(
	parse func(value.Settings, string, value.Type) (value.Datum, *value.Error),
) times.Local {
	return func(s value.Settings, x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
		if err := x.CheckInput(a[0].S); err != nil {
			return value.NullDatum, err
		}
		if x.ReadsWide() {
			if err := x.ChargeExpansion(a[0].S); err != nil {
				return value.NullDatum, err
			}
		}
		if !x.Wide {
			return parse(s, a[0].S, x.Type)
		}
		return s.ParseLossless(a[0].S, x.Type)
	}
}

// localBytes is the number of bytes of arguments and result for which a local form is charged one
// unit of work.
const localBytes = 32

// local constructs the local form of a function.
func (t *table) local(id fn.Func, extended bool) (*fn.Form, []fn.Shape) {
	base, kinds := t.find(id)
	if base == nil || len(kinds) == 0 {
		return nil, nil
	}
	scalar, last := t.localScalar(id, base, extended), len(kinds)
	if scalar == nil {
		return nil, nil
	}
	under := func(text string) fn.Scalar {
		s, err := value.ReadSettings(text)
		return func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if err != nil {
				return value.NullDatum, err
			}
			if in := x.In; len(in) > last {
				x.In = in[:last]
				defer func() { x.In = in }()
			}
			return scalar(s, x, a[:last])
		}
	}
	prefix := localPrefix
	if extended {
		prefix = extendedPrefix
	}
	f := fn.Define(prefix+base.Name, base.Result,
		func(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			return under(a[last].S)(x, a)
		}, append(slices.Clone(kinds), value.Text)...)
	f.Hidden, f.Nullable, f.NeedsTypes, f.Work = true, base.Nullable, base.NeedsTypes, base.Work
	if f.Work.Bytes == 0 || f.Work.Bytes > localBytes {
		f.Work.Bytes = localBytes
	}
	f.Prepared(func(consts []*value.Datum) fn.Scalar {
		if consts[last] == nil {
			return nil
		}
		return under(consts[last].S)
	})
	if t.wide[id] != nil {
		f = f.Widened()
	}
	return f, f.Args
}

// localSeries returns the local forms of the series functions over timestamptz.
func localSeries() (out []*fn.SetForm) {
	for _, f := range seriesFunctions() {
		if f.Args[0] == value.TimestampTZ {
			out = append(out, &fn.SetForm{
				Name: localPrefix + f.Name, Args: append(f.Args, value.Text), Columns: f.Columns,
				Rows: f.Rows,
			})
		}
	}
	return out
}

// HasLocalSet reports whether a set-returning function depends on the time zone.
func HasLocalSet(id fn.SetFunc) bool { return setLibrary.byID[LocalOf(id)] != nil }
