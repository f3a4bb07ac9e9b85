package execute

import (
	"weir/app/dml"
	"weir/protocol/feature"
	"weir/stream/row"
	"weir/stream/value"
)

// mayCompress reports whether payloads may be compressed or use format 2. The proposal of the
// block must have limited their uncompressed size.
func (b *blockExecutor) mayCompress() bool { return b.proposed.Supports(feature.PackedBodies) }

// unsupportedPayload reports whether a payload has a format or a value that the version lacks.
func (b *blockExecutor) unsupportedPayload(raw []byte, cols []*value.Vec) bool {
	return !b.mayCompress() && row.FormatOf(raw) != row.Format1 ||
		dml.Unsupported(b.x.Rules, cols)
}
