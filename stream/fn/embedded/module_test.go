package embedded

import (
	"strings"
	"testing"

	"weir/stream/blob"
	"weir/stream/fn"
	"weir/stream/value"
	w "weir/stream/wasm/wasmtest"
)

// TestForgedCallsFail checks the calls that only a forged proof can contain. They run without a
// meter, as in a verifier.
func TestForgedCallsFail(t *testing.T) {
	endless := blob.New(w.Module{
		Funcs: []w.Func{{Export: "f", Results: w.I32, Code: "\x03\x40\x0c\x00\x0b\x00"}},
	}.Bytes())
	export, null := value.NewText("f"), value.NullDatum
	arrays := []fn.Shape{numericArray, numericArray}
	for _, c := range []struct {
		name  string
		kinds []fn.Shape
		args  []value.Datum
		code  *blob.Blob
		want  string
	}{
		{"strict_call:int4", nil, nil, endless, "limit of 80000 units"},
		{"strict_call:int4", nil, nil, nil, "no longer exists"},
		{"strict_call:int4", nil, nil, blob.New([]byte("a model")), "not in the binary format"},
		{"strict_call:int8", nil, nil, endless, "to have type"},
		{"map:bytea", []fn.Shape{value.Int4}, []value.Datum{value.NewInt4(-1)}, endless, "-1 sums"},
		{"final:int4", arrays, []value.Datum{null, null}, endless, "0 sums"},
	} {
		f := Find(ModulePrefix+c.name, append([]fn.Shape{value.Bytea, value.Text}, c.kinds...))
		_, err := f.Scalar(&fn.Context{Blob: c.code}, append([]value.Datum{null, export}, c.args...))
		if err == nil || !strings.Contains(err.Msg, c.want) {
			t.Errorf("%s: got %v, want %q", c.name, err, c.want)
		}
	}
	for n, fails := range map[int32]bool{-1: true, 0: false, 1: true} {
		args := []value.Datum{value.NewBytea(make([]byte, 2*halfBytes-1)), value.NewInt4(n)}
		if _, err := term(nil, args); (err != nil) != fails {
			t.Errorf("half %d: %v", n, err)
		}
	}
}
