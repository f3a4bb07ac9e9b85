package verdict

import (
	"fmt"
	"slices"

	"weir/client/api"
	"weir/client/verify"
	"weir/stream/catalog"
	"weir/stream/lineage"
	"weir/stream/value"
)

// FormatLineage returns rows and their inputs as text, in preorder. signingKey is called for each
// row of a stream, and may return nil.
func FormatLineage(
	rows []*lineage.Row, settings value.Settings, signingKey func(*lineage.Row) []byte,
) []api.LineageRow {
	out := []api.LineageRow{}
	formatted := map[*lineage.Row]api.LineageRow{}
	var add func(rows []*lineage.Row, depth int)
	add = func(rows []*lineage.Row, depth int) {
		for _, r := range rows {
			line, again := formatted[r]
			if !again {
				if line = formatRow(r, settings); r.Relation.Log() {
					line.SigningKey = signingKey(r)
				}
				formatted[r] = line
			}
			line.Depth, line.Repeated = depth, again && len(r.Inputs) > 0
			if out = append(out, line); !again {
				add(r.Inputs, depth+1)
			}
		}
	}
	add(rows, 0)
	return out
}

func formatRow(r *lineage.Row, settings value.Settings) api.LineageRow {
	def := r.Relation
	line := api.LineageRow{
		Relation: def.Name, Kind: "table", Count: r.Weight, Columns: []string{}, Values: []*string{},
	}
	columns := def.Columns
	if def.Kind == catalog.View {
		line.Kind = "view"
	} else if def.Log() {
		at := lineage.OffsetColumn(def)
		hidden := r.Vals[at:]
		columns, line.Kind, line.Producer = columns[:at], "stream", hidden[catalog.HiddenProducer].S
		line.Offset, line.Height = &hidden[catalog.HiddenOffset].I, &hidden[catalog.HiddenHeight].I
	}
	for i, c := range columns {
		if c.Hidden {
			continue
		}
		var text *string
		if !r.Vals[i].IsNull() {
			text = new(settings.Format(r.Vals[i]))
		}
		line.Columns, line.Values = append(line.Columns, c.Name), append(line.Values, text)
	}
	return line
}

// ProvenLineage formats the lineage of a report that has one.
func ProvenLineage(rep *verify.Report, settings value.Settings) *api.Lineage {
	l := rep.Lineage
	out := &api.Lineage{Height: rep.Height, Rows: FormatLineage(l.Rows, settings, l.SigningKey)}
	recomputed := 0
	for _, r := range out.Rows {
		if r.Kind == "view" && !r.Repeated {
			recomputed++
		}
	}
	out.Checked = []string{fmt.Sprintf(
		"Each row of a view (%d in all) was recomputed from its inputs, and equals the stored row.",
		recomputed)}
	partial := isPartial(l)
	for _, in := range l.Inputs {
		name := in.Def.Name
		if in.Signed > 0 {
			out.Checked = append(out.Checked, fmt.Sprintf(
				"The producers' signatures on %d of the %d batches of %q in the file are valid.",
				in.Signed, in.Batches, name))
		}
		if in.Unsigned > 0 && !in.Def.Linked() {
			out.Notices = append(out.Notices, fmt.Sprintf("Routines wrote %d of the %d batches of %q, so "+
				"no producer has signed them. A key that is shown is that of the caller.",
				in.Unsigned, in.Batches, name))
		}
		if in.Signed+in.Unsigned < in.Batches && !in.Def.Linked() {
			out.Notices = append(out.Notices, fmt.Sprintf("The signatures on %d of the %d batches of %q "+
				"were not checked: the file lacks their transaction headers.",
				in.Batches-in.Signed-in.Unsigned, in.Batches, name))
		}
		if in.Read && !partial && in.Def.Kind != catalog.View {
			out.Checked = append(out.Checked, fmt.Sprintf(
				"The file has every row of %q that could be an input of these rows.", name))
		}
		if in.Partial && in.KeptFrom > 0 {
			out.Notices = append(out.Notices, fmt.Sprintf(
				"Rows of %q below offset %d have expired, and may have been inputs too.", name, in.KeptFrom))
		}
	}
	return out
}

// isPartial reports whether the file may lack input rows. A join reads one input by the keys of the
// other, so any missing row can hide more.
func isPartial(l *verify.Lineage) bool {
	return slices.ContainsFunc(l.Inputs, func(in *verify.Input) bool { return in.Partial })
}

// UnprovenInputs returns a notice for each relation of which a lineage may lack rows. It is for
// callers that pass on a lineage without the assumptions of its verdict.
func UnprovenInputs(l *verify.Lineage) (notices []string) {
	for _, in := range l.Inputs {
		if in.Partial {
			notices = append(notices, fmt.Sprintf("It is not proven that no further row of %q is an input. "+
				"Ask for a complete lineage to prove that.", in.Def.Name))
		}
	}
	return notices
}

// lineageAssumptions lists what a lineage still takes from the validators.
func lineageAssumptions(l *verify.Lineage) (out []string) {
	streams := false
	for _, in := range l.Inputs {
		name := in.Def.Name
		streams = streams || in.Batches > 0 && !in.Def.Linked()
		if in.Read && (in.Partial || in.Def.Kind == catalog.View) {
			out = append(out, fmt.Sprintf("No further row of %q belongs to the inputs. The file does "+
				"not prove that, only that the listed rows give the stored result.", name))
		}
		if in.Read && in.Def.Stored() && in.Def.Kind != catalog.View {
			out = append(out, fmt.Sprintf(
				"The rows of %q are as the validators stored them: tables keep no signatures.", name))
		}
	}
	if streams {
		out = append(out, "The validators checked that each signing key could act for its producer, "+
			"ordered the batches, and decided which rows were late or rejected.")
	}
	return out
}
