package bench

import (
	"fmt"
	"strconv"

	"weir/client"
	"weir/stream/catalog"
	"weir/stream/value"
	"weir/testnet/nexmark"
)

// workload describes the rows of a benchmark. Its views aggregate the column amount by the column
// place, and by hourly windows of the column time.
type workload struct {
	columns             string
	place, amount, time string
	// source returns a generator of one writer's rows, which produces n rows per call.
	source func(writer int, s *client.Schema) func(n int) []*value.Vec
}

// workloads maps names to workloads. The empty name selects the default.
var workloads = map[string]workload{"": small, "small": small, "nexmark": bids}

var small = workload{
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

// bids is the bid stream of the Nexmark generator, as in weir bench nexmark.
var bids = workload{
	columns: "auction bigint, bidder bigint, price bigint, channel text, url text, " +
		"date_time timestamp, extra text",
	place: "channel", amount: "price", time: "date_time",
	source: func(writer int, _ *client.Schema) func(int) []*value.Vec {
		g := nexmark.New(nexmark.Config{Seed: uint64(writer + 1)})
		return func(n int) []*value.Vec {
			const events, bids = 50, 46 // 46 of every 50 events are bids
			cols := g.Next((n+bids-1)/bids*events).Bids.Slice(0, n).Cols
			return cols[:len(cols)-catalog.NumHidden]
		}
	},
}

// views lists the name suffixes of the views that declare creates.
var views = []string{"totals", "most", "hours"}

// viewed is the name suffix of the stream that the three views read.
const viewed = "_viewed"

// declare returns the DDL of a benchmark: a table, two identical streams, and three views over one
// of them. The views compute the total per place, the maximum per place, and counts per place and
// hour on window close.
func (l workload) declare(stream string) []string {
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
		"CREATE TABLE " + stream + "_table (id bigint PRIMARY KEY)",
		view("totals", "SELECT %[2]s, count(*) AS n, sum(%[3]s) AS total FROM %[1]s GROUP BY %[2]s"),
		view("most", "SELECT %[2]s, max(%[3]s) AS most FROM %[1]s GROUP BY %[2]s"),
		view("hours", "SELECT window_start, window_end, %[2]s, count(*) AS n, avg(%[3]s) AS mean "+
			"FROM TUMBLE(%[1]s, %[4]s, INTERVAL '1 hour') "+
			"GROUP BY window_start, window_end, %[2]s EMIT ON WINDOW CLOSE"),
	}
}

// places is the number of distinct values of the column place. firstTime is the event time of the
// first row, and pace is the interval between rows, both in microseconds.
const (
	places    = 200
	firstTime = 1_700_000_000_000_000
	pace      = 100_000
)

// rows generates n rows with ids from first.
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
