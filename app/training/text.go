package training

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"weir/internal/txt"
	"weir/stream/model"
	"weir/stream/model/train"
	"weir/stream/value"
)

// textsPerUnit is the number of texts that Encode handles for one unit of work.
const textsPerUnit = 2

// EncodeWork returns the work of Encode for rows of the given types.
func EncodeWork(rows int, types []value.Type) (work int64) {
	for _, t := range types {
		if t.Kind == value.Text {
			work += int64(rows) / textsPerUnit
		}
	}
	return work
}

// Encode replaces each text in the rows by its position among the sorted values of its column, and
// returns the options with those values. The error says why they cannot be trained on.
func Encode(o train.Options, types []value.Type, rows [][]value.Datum) (train.Options, error) {
	label := len(o.Features) // beyond the columns if there is none
	for c, t := range types {
		if t.Kind != value.Text {
			continue
		}
		what, most := "the label", train.MaxClasses
		if c < label {
			what, most = txt.Sprintf("column %q", o.Features[c]), train.MaxFeatures
		}
		values, err := encodeColumn(rows, c, label, most)
		switch {
		case err != nil:
			return o, fmt.Errorf("%s %w", what, err)
		case c == label:
			o.Classes = values
		default:
			if o.Vocabularies == nil {
				o.Vocabularies = make([][]string, label)
			}
			o.Vocabularies[c] = values
		}
	}
	_, err := train.Start(o)
	return o, err
}

// encodeColumn encodes one column, and returns its values. It ignores the rows that training skips
// because their label is NULL.
func encodeColumn(rows [][]value.Datum, c, label, most int) ([]string, error) {
	counts := func(row []value.Datum) bool {
		return !row[c].IsNull() && (label >= len(row) || !row[label].IsNull())
	}
	codes := map[string]int{}
	for _, row := range rows {
		if !counts(row) {
			continue
		}
		if len(row[c].S) > model.MaxNameLength {
			return nil, fmt.Errorf("has a text of more than %d bytes", model.MaxNameLength)
		}
		if codes[row[c].S] = 0; len(codes) > most {
			return nil, fmt.Errorf("has more than %d different texts", most)
		}
	}
	if len(codes) == 0 {
		return nil, errors.New("is NULL in all rows that are trained on")
	}
	values := slices.Sorted(maps.Keys(codes))
	for code, text := range values {
		codes[text] = code
	}
	for _, row := range rows {
		if !counts(row) {
			row[c] = value.NullDatum
		} else if row[c].Kind == value.Text { // equal rows may share their values
			row[c] = value.NewFloat(value.Float8, float64(codes[row[c].S]))
		}
	}
	return values, nil
}
