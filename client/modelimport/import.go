package modelimport

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"

	"weir/stream/model"
)

// MaxFileBytes is the size of the largest file that Import reads.
const MaxFileBytes = 256 << 20

// The errors of Import wrap one of these, or an error of package model.
var (
	ErrMalformed   = errors.New("malformed file")
	ErrUnsupported = errors.New("unsupported")
)

// Format is the kind of an imported file.
type Format string

// The formats.
const (
	XGBoostJSON   Format = "XGBoost JSON"
	XGBoostUBJSON Format = "XGBoost UBJSON"
	LightGBM      Format = "LightGBM"
	ONNX          Format = "ONNX"
	Weir          Format = "Weir"
)

// Import converts a file, whose format it detects from the content.
func Import(file []byte) (m *model.Model, format Format, err error) { return ImportFS(file, nil) }

// ImportFS is like Import, but reads the external data of an ONNX file from dir, the directory that
// holds the file.
func ImportFS(file []byte, dir fs.FS) (m *model.Model, format Format, err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case refusal:
			err = r.error
		default:
			panic(r)
		}
		if err != nil && format != "" {
			err = fmt.Errorf("%s: %w", format, err)
		}
	}()
	b := &builder{}
	switch format = detect(file); format {
	case Weir:
		m, err = model.Decode(file)
		return m, format, err
	case XGBoostJSON:
		importXGBoost(b, parseJSON(file))
	case XGBoostUBJSON:
		importXGBoost(b, parseUBJSON(file))
	case LightGBM:
		importLightGBM(b, string(file))
	case ONNX:
		importONNX(b, file, dir)
	}
	m, err = model.New(b.spec)
	return m, format, err
}

var byteOrderMark = []byte("\ufeff")

func detect(file []byte) Format {
	checkLimit("bytes in the file", len(file), MaxFileBytes)
	has := func(b []byte, prefix string) bool { return bytes.HasPrefix(b, []byte(prefix)) }
	text := bytes.TrimSpace(bytes.TrimPrefix(file, byteOrderMark))
	switch {
	case len(text) == 0:
		malformed("the file is empty")
	case has(file, model.Magic[:len(model.Magic)-1]):
		return Weir
	case has(file, "{L"), has(file, "{l"), has(file, "{I"), has(file, "{i"), has(file, "{U"):
		return XGBoostUBJSON
	case has(text, "{"):
		return XGBoostJSON
	case has(text, "tree\n"), has(text, "tree\r\n"):
		return LightGBM
	case has(file, "\x08"): // the field ir_version
		return ONNX
	case has(file, "\x80"), has(file, "PK"):
		unsupported("format: a pickle or ZIP archive; save the model with save_model or as ONNX")
	}
	unsupported("format: expected XGBoost JSON or UBJSON, LightGBM text, or ONNX")
	return ""
}

// refusal carries an error from deep inside a converter to Import.
type refusal struct{ error }

func malformed(format string, args ...any) {
	panic(refusal{fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))})
}

func unsupported(format string, args ...any) {
	panic(refusal{fmt.Errorf("%w %s", ErrUnsupported, fmt.Sprintf(format, args...))})
}

func checkLimit(what string, n, most int) {
	if n > most {
		panic(refusal{fmt.Errorf("%w: %d %s, at most %d", model.ErrLimit, n, what, most)})
	}
}

// at returns an element of a list that came from the file.
func at[T any](list []T, i int, name string) T {
	if i < 0 || i >= len(list) {
		malformed("%s has no element %d", name, i)
	}
	return list[i]
}
