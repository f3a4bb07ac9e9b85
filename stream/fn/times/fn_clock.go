package times

import "weir/stream/value"

import (
	"weir/stream/fn"
)

// NowFunc is the ID of now(), whose result depends on when it is evaluated.
const NowFunc fn.Func = "now()"

// clockFunctions returns now(), which is the block time.
func clockFunctions() []*fn.Form {
	return []*fn.Form{
		fn.Define("now", value.TimestampTZ,
			func(x *fn.Context, _ []value.Datum) (value.Datum, *value.Error) {
				return value.NewTimestampTZ(x.Env.Now), nil
			}).Safe().Also("current_timestamp", "transaction_timestamp").
			Describe("Returns the block time. In PostgreSQL it is the start time of the transaction.",
				"now() = current_timestamp", "t"),
	}
}
