package routine

import (
	"slices"

	"weir/app/writeset"
	"weir/stream/engine"
	"weir/stream/value"
)

// policyCall identifies the calls of a policy that have the same result: those of a routine that is
// not volatile, in one statement, with equal arguments.
type policyCall struct {
	statement writeset.Snapshot
	args      string
}

// callForPolicy runs catalog.PolicyRoutine. Most rows share their arguments, such as a tenant, so
// it keeps the results that cannot change.
func (x *executor) callForPolicy(args []value.Datum, types []value.Type, result value.Type) (
	[]value.Datum, *value.Error,
) {
	c, err := x.compile(uint32(args[1].I))
	if err != nil {
		return nil, err
	}
	key := policyCall{statement: x.s.Snapshot()}
	if c.r.Volatility == "volatile" || key.statement == (writeset.Snapshot{}) {
		return x.runForPolicy(args, types, result)
	}
	key.args = value.NewRecord(args).S
	rows, known := x.policyResults[key]
	if !known {
		if rows, err = x.runForPolicy(args, types, result); err != nil {
			return nil, err
		}
		if x.policyResults == nil {
			x.policyResults = map[policyCall][]value.Datum{}
		}
		x.policyResults[key] = rows
	}
	size := len(key.args) + engine.DatumBytes*len(rows) + value.TextBytes(rows)
	return slices.Clone(rows), (&host{executor: x}).Charge(stepsPerUnit, size)
}

// runForPolicy calls a routine for a policy. It gets the values of hidden rows, so the reader must
// neither choose what its names mean, nor learn whether it has been called.
func (x *executor) runForPolicy(args []value.Datum, types []value.Type, result value.Type) (
	rows []value.Datum, err *value.Error,
) {
	s, id := x.s, uint32(args[1].I)
	defer func(c context, reads map[uint32]int) { x.context, x.reads = c, reads }(x.context, x.reads)
	x.fixed, x.private, x.reads = true, true, nil
	outer := s.Rights()
	if err = x.fail(s.EnterPolicy(s.Catalog().ByID(uint32(args[0].I)), id)); err == nil {
		rows, err = x.Call(id, args[2:], types[2:], result)
	}
	return rows, s.Leave(outer, true, err)
}
