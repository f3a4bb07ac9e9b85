package routine

import (
	"weir/stream/value"
)

// callForPolicy runs catalog.PolicyRoutine. The routine gets the values of hidden rows, so its
// caller must neither choose what its names mean, nor learn whether it has been called.
func (x *executor) callForPolicy(args []value.Datum, types []value.Type, result value.Type) (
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
