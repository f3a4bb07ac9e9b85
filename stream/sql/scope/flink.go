package scope

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/times"
	"weir/stream/value"
)

// flinkTypes are Flink's additional names for types.
var flinkTypes = map[string]value.Kind{
	"bytes": value.Bytea, "varbinary": value.Bytea, "tinyint": value.Int2,
	"timestamp_ltz": value.TimestampTZ,
}

// flinkType resolves a name in flinkTypes, with its type modifier.
func (b *Binder) flinkType(k value.Kind, name string, t *ast.TypeName) (value.Type, error) {
	if err := b.NeedsFlink(t.Location(), "type "+name); err != nil {
		return value.Type{}, err
	}
	if k == value.TimestampTZ {
		if out, ok, err := b.declaredType("timestamptz", t); ok {
			return out, err
		}
	}
	return b.withTypmod(value.Of(k), name, t)
}

// KnowsFlink reports whether the binder recognises Flink's names. Validators of protocol versions 1
// and 2 do not. Sessions of such networks do, but only for NeedsFlink to refuse them.
func (b *Binder) KnowsFlink() bool { return b.Options.FlinkSQL || b.Options.StrictStatements }

// NeedsFlink returns an error about what unless the feature FlinkSQL is on.
func (b *Binder) NeedsFlink(at int, what string) error {
	if b.Options.FlinkSQL {
		return nil
	}
	return b.NeedsVersion3(at, what)
}

// ApplyFlink applies a function of package flink.
func (b *Binder) ApplyFlink(at int, name string, args ...Scalar) (Scalar, error) {
	b.Pay(resolveTicks + len(args))
	id, casts, result, err := library.ResolveVariant(fn.FlinkVariant, name, TypesOf(args))
	return b.makeCall(at, args, id, casts, result, err)
}

// IntervalAt returns an interval constant.
func IntervalAt(at int, v value.IntervalValue) Scalar {
	return Scalar{Expr: expr.Const{D: value.NewInterval(v), T: value.Of(value.Interval)}, At: at}
}

// WindowTime returns the time attribute of a window with the given end, which Flink defines as the
// window's last millisecond.
func (b *Binder) WindowTime(end Scalar) (Scalar, error) {
	return b.Apply(end.At, "-", end, IntervalAt(end.At, value.IntervalValue{Micros: 1000}))
}

// Proctime turns now() into the default of a PROCTIME() column. The COALESCE changes no value, but
// lets IsProctime recognise the column, even after a dump and a restore.
func Proctime(now expr.Expr) expr.Expr {
	return &expr.Coalesce{Args: []expr.Expr{now}, T: now.Type()}
}

// IsProctime reports whether e is a result of Proctime.
func IsProctime(e expr.Expr) bool {
	if c, ok := e.(*expr.Coalesce); ok && len(c.Args) == 1 {
		call, ok := c.Args[0].(*expr.Call)
		return ok && call.Fn == times.NowFunc
	}
	return false
}
