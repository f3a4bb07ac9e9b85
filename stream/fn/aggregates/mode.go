package aggregates

import (
	"weir/stream/fn"
	"weir/stream/value"
)

var _ = declare(Function{
	About: fn.About{
		Doc: "Computes the most frequent value, choosing the smallest if there is a tie.",
		Examples: []fn.Example{
			{Call: "mode() WITHIN GROUP (ORDER BY x)", Want: "2", Over: "(1), (2), (2), (3)"},
		},
	},
	Name: "mode", ID: Mode, Family: Ordered, WithinGroup: true,
	Forms: []Form{{Args: kinds(Any)}},
	Naive: mostFrequent,
})

func mostFrequent(_ Call, list []Input) (value.Datum, *value.Error) {
	best, most := value.Datum{}, int64(0)
	for i, end := 0, 0; i < len(list); i = end { // equal values are adjacent
		n := int64(0)
		for ; end < len(list) && value.Equal(list[end].Arg, list[i].Arg); end++ {
			n += list[end].Weight
		}
		if n > most {
			best, most = list[i].Arg, n
		}
	}
	return best, nil
}
