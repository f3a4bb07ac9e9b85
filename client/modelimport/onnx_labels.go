package modelimport

import (
	"math"
	"slices"

	"weir/stream/model"
)

// nullKey is the text key of a LabelEncoder that matches NULL. ONNX has no missing text, and no
// text of SQL has this character. The Python package uses it.
const nullKey = "\x00"

// table reads the keys or the values of a LabelEncoder.
func (n *node) table(prefix string) (texts []string, numbers []float64, kind elementType) {
	switch {
	case n.attrs[prefix+"_tensor"] != nil:
		t := n.parseTensor(n.attr(prefix + "_tensor").child(attrTensor))
		if t.kind == typeString {
			return t.texts, nil, t.kind
		}
		return nil, n.valuesOf(t), t.kind
	case n.attrs[prefix+"_strings"] != nil:
		return n.attr(prefix + "_strings").texts(attrTexts), nil, typeString
	case n.attrs[prefix+"_floats"] != nil:
		return nil, n.floats(prefix + "_floats"), typeFloat
	}
	return nil, toFloats(n.ints(prefix + "_int64s")), typeInt64
}

func (n *node) labelEncoder() *tensor {
	x := n.data(0)
	keyTexts, keys, keyKind := n.table("keys")
	texts, values, kind := n.table("values")
	count := len(keyTexts) + len(keys)
	if count == 0 || count != len(texts)+len(values) ||
		(keyKind == typeString) != (x.kind == typeString) {
		malformed("the keys of LabelEncoder do not fit its values or its input")
	}
	fallback, floatFallback := float64(n.int("default_int64", -1)), n.float("default_float", 0)
	if kind == typeFloat || kind == typeDouble {
		fallback = floatFallback
	}
	textFallback := n.text("default_string", "_Unused")
	if kind == typeString { // skl2onnx computes the fill value of an imputer in this way
		out := constantTensor(kind, n.valuesOf(x)).withShape(x.shape)
		for _, e := range x.terms {
			out.texts = append(out.texts, textFallback)
			if i := slices.Index(keys, e.value); i >= 0 {
				out.texts[len(out.texts)-1] = texts[i]
			}
		}
		return out
	}
	if n.attrs["default_tensor"] != nil {
		_, list, _ := n.table("default")
		fallback = at(list, 0, "default_tensor")
	}
	slots := n.slotsOf(x.terms)
	for i, slot := range slots {
		if keyKind == typeString {
			keys = n.codes(slot, keyTexts)
		}
		// A baseline must not make the result NULL.
		if input, ok := n.inputOf[slot]; ok && math.IsNaN(fallback) && !math.IsNaN(keys[0]) {
			n.spec.Inputs[input].Baseline = keys[0]
		}
		slots[i] = n.lookup(slot, keys, values, fallback)
	}
	return slotTensor(kind, x.shape, slots)
}

// replaceText is Where for a text that is replaced by a constant, as an imputer does. If the
// constant is chosen where the condition holds, it replaces NULL too, for which a file has no text.
func (n *node) replaceText() *tensor {
	keep, x, fill := n.boolean(0), n.operand(1), n.operand(2)
	imputes := x.isConstant()
	if imputes {
		keep, x, fill = n.negated(keep), fill, x
	}
	if x.kind != typeString || len(x.terms) != 1 || x.isConstant() || len(fill.texts) != 1 ||
		len(keep.terms) != 1 {
		unsupported("use of Where with text, except to replace one input by a constant")
	}
	code := constantTensor(typeDouble, n.codes(x.terms[0].slot, fill.texts))
	out := n.choose(keep, x.as(typeDouble), code)
	if imputes {
		out = n.binary(model.Coalesce, out, code)
	}
	n.keepInputs(x, out)
	return out.as(typeString)
}
