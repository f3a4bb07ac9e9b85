package ddl

import (
	"weir/app/statement"
	"weir/app/tx"
	"weir/stream/catalog"
)

// createEnum defines an enum type.
func (d *Runner) createEnum(def *catalog.Relation) *tx.Reject {
	if err := d.s.Catalog().NumberType(def); err != nil {
		return statement.Refused(err)
	}
	return d.create(def, nil, false)
}
