package table

import (
	"weir/stream/batch"
	"weir/stream/value"
)

// chargeKeys charges for encoding the documents and arrays of a row in the keys of its indexes.
func (w *Writer) chargeKeys(vals []value.Datum) {
	for _, c := range w.IndexedColumns {
		w.Wide.ChargeElements(indexEncodings, batch.KeyElements, vals[c])
	}
}

// indexEncodings is how often an index key is encoded: in the write set, and for the ledger.
const indexEncodings = 2
