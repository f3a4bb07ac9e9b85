package config

import (
	"fmt"
	"strings"
	"time"
)

// Queries limits the memory of running queries on all endpoints, and configures the slow query log.
type Queries struct {
	QueryMiB   int      `toml:"query_mib"`   // limit for one query
	QueriesMiB int      `toml:"queries_mib"` // limit for all queries together
	SpillMiB   int      `toml:"spill_mib"`   // limit for their temporary files; 0 disables spilling
	Slow       Duration `toml:"slow"`        // threshold of the slow query log; 0 disables it
	// AttestationsPerMinute limits the attested answers of each role, and of each customer.
	AttestationsPerMinute int `toml:"attestations_per_minute"`
}

// MaxQueriesMiB is the maximum value of either memory limit.
const MaxQueriesMiB = 1 << 20

// MaxSpillMiB is the maximum value of spill_mib.
const MaxSpillMiB = 1 << 30

// DefaultAttestationsPerMinute is the default of attestations_per_minute.
const DefaultAttestationsPerMinute = 120

// DefaultQueries returns the default limits. A million rows with a few columns take about 100 MiB.
func DefaultQueries() Queries {
	return Queries{
		QueryMiB: 1024, QueriesMiB: 2048, SpillMiB: 32768, Slow: Duration(time.Second),
		AttestationsPerMinute: DefaultAttestationsPerMinute,
	}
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
	if q.AttestationsPerMinute < 1 {
		return fmt.Errorf("queries.attestations_per_minute is %d, but must be at least 1",
			q.AttestationsPerMinute)
	}
	if q.Slow < 0 || q.Slow > MaxTimeout {
		return fmt.Errorf("queries.slow is %v, but must be 0 to %v", time.Duration(q.Slow),
			time.Duration(MaxTimeout))
	}
	return nil
}

func (q *Queries) write(b *strings.Builder) {
	b.WriteString("# Memory limits of running queries, and the slow query log.\n[queries]\n")
	writeSetting(b, "Memory limit for one query, in MiB.", "query_mib", q.QueryMiB)
	writeSetting(b, "Memory limit for all queries together, in MiB.", "queries_mib", q.QueriesMiB)
	writeSetting(b,
		"Disk space for the temporary files of all queries, in MiB. 0: queries do not spill.",
		"spill_mib", q.SpillMiB)
	writeSetting(b, "Log statements that take at least this long. 0s: off.", "slow", q.Slow)
	writeSetting(b, "Number of attested answers that one role or customer can ask for in a minute.",
		"attestations_per_minute", q.AttestationsPerMinute)
}
