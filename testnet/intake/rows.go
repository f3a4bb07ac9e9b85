package intake

import (
	"fmt"
	"math/rand/v2"
)

// Columns are the names of the fields of a row, in order.
var Columns = []string{"label", "id", "units", "amount", "ratio", "at", "note"}

// definition has the columns of the relations.
const definition = `label text, id int NOT NULL, units smallint,
	amount numeric(10, 2) CHECK (amount >= 0), ratio real, at timestamp(3), note varchar(12)`

// The positions of Columns.
const (
	label = iota
	id
	units
	amount
	ratio
	at
	note
)

// Row has each value as PostgreSQL would print it, and "" for NULL. The label, such as row-7,
// identifies the row in any file or message.
type Row [7]string

// valid has values that fit, and that are easily damaged.
var valid = [...][]string{
	units:  {"", "0", "32767", "-32768"},
	amount: {"", "0.00", "0.10", "19.99", "99999999.99"},
	ratio:  {"", "0.1", "19.99", "-2.5", "123456.7"},
	at:     {"", "1969-12-31 23:59:59.999", "2026-03-29 02:30:00", "1500-02-28 00:00:00.001"},
	note:   {"", "NULL", "a,b", `5" pipe`, "two\nlines", " padded ", `back\slash`, "ÄÖÜäöüß€漢字😀😀"},
}

// faults are the values that make a row bad.
var faults = []struct {
	column int
	text   string
}{
	{units, "32768"},
	{amount, "0.004"},
	{amount, "100000000.00"},
	{ratio, "0.30000000000000004"},
	{ratio, "1e+39"},
	{at, "2026-01-01 00:00:00.000400"},
	{note, "thirteen long"},
	{amount, "-1.00"},
	{id, ""},
}

// piece is a run of valid rows, or one bad row.
type piece struct {
	rows []Row
	// bad is set if no relation can store the row, and duplicate if its key is that of an earlier one.
	bad, duplicate bool
}

// draw returns runs of valid rows, with each fault and two duplicates between them.
func draw(rng *rand.Rand) (pieces []piece) {
	n := 0
	next := func() (r Row) {
		n++
		r[label], r[id] = fmt.Sprint("row-", n), fmt.Sprint(n)
		for column := units; column <= note; column++ {
			r[column] = valid[column][rng.IntN(len(valid[column]))]
		}
		return r
	}
	for i, fault := range rng.Perm(len(faults) + 2) {
		if i == 0 || rng.IntN(3) > 0 {
			run := make([]Row, 1+rng.IntN(60))
			for j := range run {
				run[j] = next()
			}
			pieces = append(pieces, piece{rows: run})
		}
		r := next()
		if fault < len(faults) {
			r[faults[fault].column] = faults[fault].text
		} else {
			r[id] = pieces[0].rows[rng.IntN(len(pieces[0].rows))][id]
		}
		pieces = append(pieces, piece{[]Row{r}, fault < len(faults), fault >= len(faults)})
	}
	return pieces
}

func allRows(pieces []piece) (all []Row) {
	for _, p := range pieces {
		all = append(all, p.rows...)
	}
	return all
}
