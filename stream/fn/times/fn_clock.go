package times

import "weir/stream/value"

import (
	"weir/stream/fn"
)

// NowFunc names the one function whose result depends on when it is asked.
const NowFunc fn.Func = "now()"

// clockFunctions is now(): the block time.
func clockFunctions() []*fn.Form {
	return []*fn.Form{
		fn.Define("now", value.TimestampTZ,
			func(x *fn.Context, _ []value.Datum) (value.Datum, *value.Error) {
				return value.NewTimestampTZ(x.Env.Now), nil
			}).Safe().Also("current_timestamp", "transaction_timestamp").
			Describe("Gives the time of the block, where PostgreSQL has that of the transaction.",
				"now() = current_timestamp", "t"),
	}
}
