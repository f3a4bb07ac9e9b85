package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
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
func (b *binder) flinkType(k value.Kind, name string, t *ast.TypeName) (value.Type, error) {
	if err := b.needsFlink(t.Location(), "type "+name); err != nil {
		return value.Type{}, err
	}
	if k == value.TimestampTZ {
		if out, ok, err := b.declaredType("timestamptz", t); ok {
			return out, err
		}
	}
	return b.withTypmod(value.Of(k), name, t)
}

// knowsFlink reports whether the binder recognises Flink's names, if only for needsFlink to refuse
// them.
func (b *binder) knowsFlink() bool { return !b.rules.Has(legacy.FlinkNamesUnknown) }

// needsFlink returns an error about what unless the feature FlinkSQL is on.
func (b *binder) needsFlink(at int, what string) error {
	if b.rules.Supports(feature.FlinkSQL) {
		return nil
	}
	return b.needsVersion3(at, what)
}

// applyFlink applies a function of package flink.
func (b *binder) applyFlink(at int, name string, args ...scalar) (scalar, error) {
	b.Pay(resolveTicks + len(args))
	id, casts, result, err := library.ResolveVariant(fn.FlinkVariant, name, typesOf(args))
	return b.makeCall(at, args, id, casts, result, err)
}

// intervalAt returns an interval constant.
func intervalAt(at int, v value.IntervalValue) scalar {
	return scalar{expr: expr.Const{D: value.NewInterval(v), T: value.Of(value.Interval)}, at: at}
}

// windowTime returns the time attribute of a window with the given end, which Flink defines as the
// window's last millisecond.
func (b *binder) windowTime(end scalar) (scalar, error) {
	return b.apply(end.at, "-", end, intervalAt(end.at, value.IntervalValue{Micros: 1000}))
}

// proctime turns now() into the default of a PROCTIME() column. The COALESCE changes no value, but
// lets isProctime recognise the column, even after a dump and a restore.
func proctime(now expr.Expr) expr.Expr {
	return &expr.Coalesce{Args: []expr.Expr{now}, T: now.Type()}
}

// isProctime reports whether e is a result of Proctime.
func isProctime(e expr.Expr) bool {
	if c, ok := e.(*expr.Coalesce); ok && len(c.Args) == 1 {
		call, ok := c.Args[0].(*expr.Call)
		return ok && call.Fn == times.NowFunc
	}
	return false
}
