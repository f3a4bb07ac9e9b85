package sysunits

import (
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// ExpiredNotice warns that a stream's rows below offset kept have expired. from describes the first
// retained row.
func ExpiredNotice(def *catalog.Relation, kept uint64, from string) tx.Notice {
	return tx.Notice{
		SQLState: "01000",
		Message:  txt.Sprintf("stream %q no longer has its rows below offset %d", def.Name, kept),
		Hint:     "The answer covers the rows from " + from + " on.",
	}
}

// ErasedNotice warns that rows of a stream were erased.
func ErasedNotice(def *catalog.Relation, erased []Erased) tx.Notice {
	rows := uint64(0)
	for _, e := range erased {
		rows += e.Last - e.Offset
	}
	return tx.Notice{
		SQLState: "01000", Message: txt.Sprintf("%d rows of stream %q were erased", rows, def.Name),
		Hint: "The answer covers the other rows. SHOW ERASURES lists the erased ones.",
	}
}
