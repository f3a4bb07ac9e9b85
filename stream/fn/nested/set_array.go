package nested

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// arraySetFunctions returns unnest, generate_subscripts and string_to_table.
func arraySetFunctions() []*fn.SetForm {
	t := value.Text
	split := func(x *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
		if a[0].IsNull() {
			return nil
		}
		elems, err := splitText(x, a)
		if err != nil {
			return err
		}
		return fn.EmitAll(elems, emit)
	}
	column := fn.OneColumn("string_to_table", value.Of(t))
	var fs []*fn.SetForm
	for _, args := range [][]fn.Shape{{t, t}, {t, t, t}} {
		f := fn.SetForm{
			Name: "string_to_table", Args: args, Nullable: true, Columns: column, Rows: split,
		}
		fs = append(fs, f.Describe(
			"Splits a string at a delimiter into rows. Fields equal to the third argument become NULL.",
			"string_to_table('xx~~yy~~zz', '~~', 'yy')", "xx\nNULL\nzz"))
	}
	for _, k := range fn.ElemKinds() {
		unnest := fn.SetForm{
			Name: "unnest", Args: []fn.Shape{fn.ArrayOf(k)},
			Columns: func(args []value.Type) []fn.SetColumn {
				return []fn.SetColumn{{Name: "unnest", Type: args[0].ElemType()}}
			},
			Rows: func(_ *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
				return fn.EmitAll(value.ArrayElems(a[0]), emit)
			},
		}
		fs = append(fs, subscripts(k),
			unnest.Describe("Expands an array into a set of rows.", "unnest(ARRAY['a', 'b'])", "a\nb"))
	}
	return fs
}

// subscripts returns generate_subscripts(array, dimension).
func subscripts(k fn.Shape) *fn.SetForm {
	f := fn.SetForm{
		Name: "generate_subscripts", Args: []fn.Shape{fn.ArrayOf(k), value.Int4},
		Columns: fn.OneColumn("generate_subscripts", value.Of(value.Int4)),
		Rows: func(_ *fn.Context, a []value.Datum, emit func([]value.Datum)) *value.Error {
			dims := value.ArrayDims(a[0])
			if a[1].I < 1 || a[1].I > int64(len(dims)) {
				return nil
			}
			dim := dims[a[1].I-1]
			for i := range dim.Len {
				emit([]value.Datum{value.NewInt4(dim.Lower + int32(i))})
			}
			return nil
		},
	}
	return f.Describe("Generates the valid subscripts of a dimension of an array.",
		"generate_subscripts(ARRAY['a', 'b', 'c'], 1)", "1\n2\n3")
}
