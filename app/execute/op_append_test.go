package execute

import (
	"strings"
	"testing"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/protocol"
	"weir/stream/value"
)

// TestVersion1RefusesWideNumbers checks that protocol version 1 still rejects payloads with numbers
// too wide for a numeric.
func TestVersion1RefusesWideNumbers(t *testing.T) {
	json := value.Of(value.JSONB)
	for text, wide := range map[string]bool{
		`{"a": 1.5}`: false, `"` + strings.Repeat("7", 60) + `"`: false,
		"[0." + strings.Repeat("0", 40) + "1]": true, "1" + strings.Repeat("0", 38): true,
	} {
		d := value.NewBytes(value.JSONB, []byte(text))
		plain, array := value.NewVec(json, 1), value.NewVec(value.ArrayOf(json), 1)
		plain.AppendDatum(d)
		array.AppendDatum(value.NewArray(json, []value.Datum{value.NullDatum, d}))
		for version := protocol.First; version <= protocol.Newest; version++ {
			x := replicated.NewState(protocol.For(version), auth.Parameters{})
			b := &blockExecutor{blockState: &blockState{x: x, proposed: x.Rules}}
			for _, v := range []*value.Vec{plain, array} {
				if got := b.unsupportedPayload(nil, []*value.Vec{v}); got != (wide && version == 1) {
					t.Errorf("version %d, %s %s: %v", version, v.Type, text, got)
				}
			}
		}
	}
}
