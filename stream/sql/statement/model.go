package statement

import (
	"weir/stream/model/train"
	"weir/stream/plan"
)

// CreateModel creates or replaces a model, which the catalog stores as a function.
type CreateModel struct {
	CreateFunction
	Exists bool // IF NOT EXISTS has found one, so nothing is done
	// Source returns the rows to train on: a float8 for each feature and then, except for k-means, one
	// for the label. It is nil for an imported model.
	Source   plan.Node
	Training train.Options
}

// Tag implements Statement.
func (*CreateModel) Tag() string { return "CREATE MODEL" }

// DropModel removes models.
type DropModel struct{ DropFunction }

// Tag implements Statement.
func (*DropModel) Tag() string { return "DROP MODEL" }
