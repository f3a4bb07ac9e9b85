package bind

import (
	"weir/stream/blob"
	"weir/stream/fn/embedded"
)

// legacyNotAModel refuses a blob that is not of format 1, under legacy.TextLabelsBecomeNumbers.
func (b *binder) legacyNotAModel(data *blob.Blob, at int) error {
	e := b.errorf(at, stateBadParameter,
		"blob %s is not a model: invalid model: not a Weir model of format 1", data.Hash())
	e.Hint = hintImportModel
	if _, err := embedded.Model(data); err == nil {
		e.Hint = "A model whose labels are texts that look like numbers needs protocol version 5."
	}
	return e
}
