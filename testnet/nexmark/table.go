package nexmark

import (
	"fmt"
	"io"
	"slices"

	"weir/internal/term"
)

// Row holds the measurements of one query, as --output json prints them.
type Row struct {
	Query          string  `json:"query"`
	Events         int     `json:"events"`
	PerSecond      float64 `json:"events_per_second"`
	CPUMicros      float64 `json:"cpu_us_per_event"`
	SinceMicros    float64 `json:"cpu_us_per_event_since_the_row_before"`
	LeastMicros    float64 `json:"least_cpu_us_per_event_since_the_row_before"` // over all runs
	MostMicros     float64 `json:"most_cpu_us_per_event_since_the_row_before"`
	Machine        string  `json:"machine,omitempty"`
	GenerateMicros float64 `json:"generate_cpu_us_per_event_since_the_row_before"`
	TreeMicros     float64 `json:"authenticate_cpu_us_per_event,omitempty"`
	SaveMicros     float64 `json:"checkpoint_cpu_us_per_event,omitempty"`
	Checkpoints    int     `json:"checkpoints,omitempty"`
	AllocsPerEvent float64 `json:"allocations_per_event"`
	BytesPerEvent  float64 `json:"bytes_allocated_per_event"`
	ViewRows       int     `json:"view_rows"`
	StateEntries   int     `json:"state_entries"`
	StateBytes     int     `json:"state_bytes"`
	HeapBytes      uint64  `json:"heap_bytes"`
	StateRoot      string  `json:"state_root,omitempty"`
}

// Rows converts results for printing.
func Rows(results []Result) []Row {
	rows := make([]Row, len(results))
	for i, r := range results {
		rows[i] = Row{
			Query: r.Query, Events: r.Events, PerSecond: r.PerSecond(), CPUMicros: r.CPUMicros(),
			SinceMicros: r.SinceMicros(), GenerateMicros: r.GenerateMicros(),
			LeastMicros: r.LeastMicros, MostMicros: r.MostMicros,
			TreeMicros: r.AuthenticateMicros(), SaveMicros: r.CheckpointMicros(),
			Checkpoints: r.Checkpoints, AllocsPerEvent: r.AllocsPerEvent,
			BytesPerEvent: r.BytesPerEvent, ViewRows: r.ViewRows, StateEntries: r.StateEntries,
			StateBytes: r.StateBytes, HeapBytes: r.HeapBytes, StateRoot: r.StateRoot,
		}
	}
	return rows
}

// column is a column of the printed table.
type column struct {
	name string
	cell func(r Row) string
	// shown reports whether a row has a value in this column. If nil, the column is always printed.
	shown func(r Row) bool
}

func columns() []column {
	us := func(x float64) string { return fmt.Sprintf("%.2f", x) }
	mb := func(x float64) string { return fmt.Sprintf("%.1f", x/1e6) }
	split := func(r Row) bool { return r.SinceMicros != r.CPUMicros }
	spread := func(r Row) bool { return r.LeastMicros != r.MostMicros }
	trees := func(r Row) bool { return r.TreeMicros > 0 }
	saved := func(r Row) bool { return r.Checkpoints > 0 }
	root := func(r Row) bool { return r.StateRoot != "" }
	return []column{
		{"query", func(r Row) string { return r.Query }, nil},
		{"events", func(r Row) string { return fmt.Sprint(r.Events) }, nil},
		{"events/s", func(r Row) string { return fmt.Sprintf("%.0f", r.PerSecond) }, nil},
		{"cpu us/event", func(r Row) string { return us(r.CPUMicros) }, nil},
		{"since", func(r Row) string { return us(r.SinceMicros) }, split},
		{"least", func(r Row) string { return us(r.LeastMicros) }, spread},
		{"most", func(r Row) string { return us(r.MostMicros) }, spread},
		{"x gen", func(r Row) string {
			return us(r.SinceMicros / max(r.GenerateMicros, 1e-3))
		}, nil},
		{"trees", func(r Row) string { return us(r.TreeMicros) }, trees},
		{"checkpoints", func(r Row) string { return us(r.SaveMicros) }, saved},
		{"allocs/event", func(r Row) string { return us(r.AllocsPerEvent) }, nil},
		{"B/event", func(r Row) string { return fmt.Sprintf("%.0f", r.BytesPerEvent) }, nil},
		{"view rows", func(r Row) string { return fmt.Sprint(r.ViewRows) }, nil},
		{"state entries", func(r Row) string { return fmt.Sprint(r.StateEntries) }, nil},
		{"state MB", func(r Row) string { return mb(float64(r.StateBytes)) }, nil},
		{"heap MB", func(r Row) string { return mb(float64(r.HeapBytes)) }, nil},
		{"state root", func(r Row) string {
			return r.StateRoot[:min(16, len(r.StateRoot))]
		}, root},
	}
}

// WriteTable writes rows as a table, and omits columns without values.
func WriteTable(w io.Writer, rows []Row) {
	var header []string
	var right []bool
	table := make([][]string, len(rows))
	for _, c := range columns() {
		if c.shown != nil && !slices.ContainsFunc(rows, c.shown) {
			continue
		}
		right = append(right, len(header) > 0)
		header = append(header, c.name)
		for k, r := range rows {
			table[k] = append(table[k], c.cell(r))
		}
	}
	term.Table(w, header, table, right)
	if len(rows) > 0 && rows[0].Machine != "" {
		fmt.Fprintf(w, "\n%s\n", rows[0].Machine)
	}
}
