package abcisim

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"weir/client/api"
	"weir/node/migrate"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// observed is what a network has outside its system tables.
type observed struct {
	definitions map[string]bool     // by their SQL
	rows        map[string][]string // by qualified name, of the relations that can be read
	joint       map[string]bool     // the names of the relations that clearing owns
}

func (r *rulesRun) observe() observed {
	snap := r.Snapshot()
	o := observed{map[string]bool{}, map[string][]string{}, map[string]bool{}}
	definitions, err := migrate.Definitions(snap, nil)
	if err != nil {
		r.t.Fatal(err)
	}
	for _, d := range definitions.Objects {
		o.definitions[d.SQL] = true
	}
	for _, def := range snap.Catalog.All() {
		kinds := []catalog.Kind{catalog.Stream, catalog.Table, catalog.View, catalog.PlainView}
		if def.System() || !slices.Contains(kinds, def.Kind) {
			continue
		}
		name := snap.Catalog.SchemaName(def.Schema) + "." + def.Name
		o.joint[name] = def.Owner == "clearing"
		q, err := sql.Query("TABLE "+name, snap.Catalog, sql.Options{})
		if status, _ := snap.Status(def.ID); err != nil || status.State == catalog.Suspended {
			continue
		}
		if res, err := snap.Query(q.Plan); err == nil {
			o.rows[name] = []string{}
			for _, row := range visibleRows(res) {
				var cells []*string
				for _, v := range row {
					if cells = append(cells, nil); !v.IsNull() {
						cells[len(cells)-1] = new(value.Format(v))
					}
				}
				o.rows[name] = append(o.rows[name], rowText(cells))
			}
			slices.Sort(o.rows[name])
		}
	}
	return o
}

func rowText(cells []*string) (text string) {
	for _, c := range cells {
		if text += "|"; c != nil {
			text += "'" + *c
		}
	}
	return text
}

// forecast is the preview of a proposal, with the state for which it was made.
type forecast struct {
	*api.Preview
	err    error
	before observed
}

// preview returns what weir preview shows for a proposal.
func (r *rulesRun) preview(id int) (f forecast) {
	fork, err := r.App().Fork()
	if err != nil {
		r.t.Fatal(err)
	}
	defer fork.Close()
	f.before = r.observe()
	f.Preview, f.err = migratorFor(fork, "alpha").Preview(r.t.Context(),
		&api.PreviewRequest{Proposal: int64(id), Limit: migrate.MaxPreviewRows})
	return f
}

var (
	earlierQueries  = regexp.MustCompile(`\A(-- .*\n)+`)
	jointDefinition = regexp.MustCompile(`\ACREATE [A-Z ]+ clearing\b|OWNER TO clearing;`)
	// followsHerRows matches the joint relations that take the rows of mallory as they are.
	followsHerRows = regexp.MustCompile(`^clearing\.(offers|due|bills.*)$`)
)

// differs returns the first difference between the state after a script and its preview, or "".
// If mallory has acted meanwhile, it leaves out what is hers to decide.
func (f forecast) differs(after observed, hostile bool) string {
	if f.err != nil {
		return fmt.Sprint("the script has run, but its preview fails: ", f.err)
	}
	want := maps.Clone(f.before.definitions)
	for _, d := range f.Definitions {
		delete(want, earlierQueries.ReplaceAllString(d.Before, ""))
	}
	for _, d := range f.Definitions {
		want[earlierQueries.ReplaceAllString(d.After, "")] = d.After != ""
	}
	for _, text := range slices.Sorted(maps.Keys(union(want, after.definitions))) {
		if want[text] != after.definitions[text] && (!hostile || jointDefinition.MatchString(text)) {
			return fmt.Sprintf("foreseen %t, defined %t: %s", want[text], !want[text], text)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(union(f.before.joint, after.joint))) {
		if hostile && (!after.joint[name] || followsHerRows.MatchString(name)) {
			continue
		}
		if fault := f.rowsDiffer(name, after); fault != "" {
			return fmt.Sprintf("%s has %q, but %s", name, after.rows[name], fault)
		}
	}
	return ""
}

func union(a, b map[string]bool) map[string]bool {
	all := maps.Clone(a)
	maps.Copy(all, b)
	return all
}

func (f forecast) rowsDiffer(name string, after observed) string {
	rows, readable := after.rows[name]
	at := slices.IndexFunc(f.Relations, func(d api.RelationDifference) bool {
		return d.Name == name || "public."+d.Name == name
	})
	if at < 0 {
		_, exists := after.joint[name] // the definitions tell whether it was renamed
		if was, ok := f.before.rows[name]; ok && exists && (!readable || !slices.Equal(rows, was)) {
			return fmt.Sprintf("the preview leaves it with %q", was)
		}
		return ""
	}
	d := f.Relations[at]
	if hasResult := d.Change != "dropped" && d.Change != "suspended" &&
		!strings.Contains(d.Reason, "no result afterwards"); hasResult != readable {
		return fmt.Sprintf("the preview has it %s (%s)", d.Change, d.Reason)
	}
	if readable && int64(len(rows)) != d.RowsAfter {
		return fmt.Sprintf("the preview counts %d rows", d.RowsAfter)
	}
	for _, row := range d.Rows {
		// The list of periods has the time and the height of the closing.
		if row.After != nil && name != "clearing.bills_periods" &&
			!slices.Contains(rows, rowText(row.After[:len(d.ColumnsAfter)])) {
			return "the preview has the row " + rowText(row.After)
		}
	}
	return ""
}
