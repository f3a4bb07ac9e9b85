package config

import (
	"fmt"
	"time"
)

// Queries limits the memory of running queries on all endpoints, and configures the slow query log.
type Queries struct {
	QueryMiB   int      `toml:"query_mib"`   // limit for one query
	QueriesMiB int      `toml:"queries_mib"` // limit for all queries together
	SpillMiB   int      `toml:"spill_mib"`   // limit for their temporary files; 0 disables spilling
	Slow       Duration `toml:"slow"`        // threshold of the slow query log; 0 disables it
}

// MaxQueriesMiB is the maximum value of either memory limit.
const MaxQueriesMiB = 1 << 20

// MaxSpillMiB is the maximum value of spill_mib.
const MaxSpillMiB = 1 << 30

// DefaultQueries returns the default limits. A million rows with a few columns take about 100 MiB.
func DefaultQueries() Queries {
	return Queries{QueryMiB: 1024, QueriesMiB: 2048, SpillMiB: 32768, Slow: Duration(time.Second)}
}

func (q *Queries) check() error {
	for name, v := range map[string]int{"query_mib": q.QueryMiB, "queries_mib": q.QueriesMiB} {
		if v < 1 || v > MaxQueriesMiB {
			return fmt.Errorf("queries.%s is %d, but must be 1 to %d", name, v, MaxQueriesMiB)
		}
	}
	if q.SpillMiB < 0 || q.SpillMiB > MaxSpillMiB {
		return fmt.Errorf("queries.spill_mib is %d, but must be 0 to %d", q.SpillMiB, MaxSpillMiB)
	}
	if q.Slow < 0 || q.Slow > MaxTimeout {
		return fmt.Errorf("queries.slow is %v, but must be 0 to %v", time.Duration(q.Slow),
			time.Duration(MaxTimeout))
	}
	return nil
}
