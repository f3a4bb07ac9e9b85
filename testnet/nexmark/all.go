package nexmark

import (
	"fmt"
	"slices"
	"strings"
)

// Named looks up queries by name, such as q5. It returns all queries if names is empty.
func Named(names []string) ([]Query, error) {
	all := Queries()
	if len(names) == 0 {
		return all, nil
	}
	var out []Query
	for _, n := range names {
		i := slices.IndexFunc(all, func(q Query) bool { return q.Name == strings.TrimSpace(n) })
		if i < 0 {
			return nil, fmt.Errorf("unknown query %q: there are q0 to q%d", n, NumQueries-1)
		}
		out = append(out, all[i])
	}
	return out, nil
}

// BenchAll runs Bench repeat times for each query, and returns the medians. It calls progress with
// 0 events when a query starts, and after each step with the events since the previous call. An
// error from progress aborts it. o.Progress is ignored.
func BenchAll(
	queries []Query, repeat int, o Options, progress func(query string, events int) error,
) (out []Result, err error) {
	for _, q := range queries {
		if err := progress(q.Name, 0); err != nil {
			return nil, err
		}
		var runs [][]Result
		for range repeat {
			last := 0
			o.Progress = func(done int) error {
				since := done - last
				last = done
				return progress(q.Name, since)
			}
			run, err := Bench(q, o)
			if err != nil {
				return nil, err
			}
			runs = append(runs, run)
		}
		median, err := Median(runs)
		if err != nil {
			return nil, err
		}
		out = append(out, median...)
	}
	return out, nil
}
