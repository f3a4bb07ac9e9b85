package bench

import (
	"fmt"
	"strconv"

	"weir/client"
	"weir/stream/catalog"
	"weir/stream/value"
	"weir/testnet/nexmark"
)

// load is a kind of rows. Its views total an amount by a place, and by hours of a time.
type load struct {
	columns             string
	place, amount, time string
	// source gives the rows of one writer, so many at a time.
	source func(writer int, s *client.Schema) func(n int) []*value.Vec
}

// loads are the kinds of rows by their names; "" is the first.
var loads = map[string]load{"": small, "small": small, "nexmark": bids}

var small = load{
	columns: "id bigint, place text, amount int, at timestamp",
	place:   "place", amount: "amount", time: "at",
	source: func(_ int, s *client.Schema) func(int) []*value.Vec {
		next := 0
		return func(n int) []*value.Vec {
			next += n
			return rows(s, next-n, n)
		}
	},
}

// bids are those of Nexmark's generator, as weir bench nexmark has them.
var bids = load{
	columns: "auction bigint, bidder bigint, price bigint, channel text, url text, " +
		"date_time timestamp, extra text",
	place: "channel", amount: "price", time: "date_time",
	source: func(writer int, _ *client.Schema) func(int) []*value.Vec {
		g := nexmark.New(nexmark.Config{Seed: uint64(writer + 1)})
		return func(n int) []*value.Vec {
			const events, bids = 50, 46 // of so many events so many are bids
			cols := g.Next((n+bids-1)/bids*events).Bids.Slice(0, n).Cols
			return cols[:len(cols)-catalog.NumHidden]
		}
	},
}

// views are the names of the views that declare makes.
var views = []string{"totals", "most", "hours"}

// viewed ends the name of the stream that three views read.
const viewed = "_viewed"

// declare is the DDL of a benchmark: two equal streams, one of which three views read: totals
// per place, the greatest amount per place, and counts per place and hour on window close.
func (l load) declare(stream string) []string {
	columns := " (" + l.columns + ", WATERMARK FOR " + l.time + " AS " + l.time +
		" - INTERVAL '1 minute')"
	v := stream + viewed
	view := func(name, query string) string {
		return "CREATE MATERIALIZED VIEW " + v + "_" + name + " AS " +
			fmt.Sprintf(query, v, l.place, l.amount, l.time)
	}
	return []string{
		"CREATE STREAM " + stream + columns,
		"CREATE STREAM " + v + columns,
		view("totals", "SELECT %[2]s, count(*) AS n, sum(%[3]s) AS total FROM %[1]s GROUP BY %[2]s"),
		view("most", "SELECT %[2]s, max(%[3]s) AS most FROM %[1]s GROUP BY %[2]s"),
		view("hours", "SELECT window_start, window_end, %[2]s, count(*) AS n, avg(%[3]s) AS mean "+
			"FROM TUMBLE(%[1]s, %[4]s, INTERVAL '1 hour') "+
			"GROUP BY window_start, window_end, %[2]s EMIT ON WINDOW CLOSE"),
	}
}

// places is how many places events come from; firstTime is the event time of the first one, and
// each is a tenth of a second after the one before.
const (
	places    = 200
	firstTime = 1_700_000_000_000_000
	pace      = 100_000
)

// rows makes n rows from number first on.
func rows(s *client.Schema, first, n int) []*value.Vec {
	cols, place := s.NewColumns(n), append(make([]byte, 0, 16), "place "...)
	for i := range n {
		k := first + i
		cols[0].AppendInt(int64(k))
		cols[1].AppendBytes(strconv.AppendInt(place, int64(k*7919%places), 10))
		cols[2].AppendInt(int64(k * 31 % 1000))
		cols[3].AppendInt(firstTime + int64(k)*pace)
	}
	return cols
}
