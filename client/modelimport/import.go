package modelimport

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"slices"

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

// Options holds what an estimator knows, but its file does not say.
type Options struct {
	// Dir is the directory of an ONNX file, from which its external data is read.
	Dir fs.FS `json:"-"`
	// Missing lists the numbers that XGBoost treats like NULL: its parameter missing, and 0 if it
	// was trained on a sparse matrix.
	Missing []float64 `json:"missing"`
	// AllRounds keeps the rounds of XGBoost after the best one, as Booster.predict does.
	AllRounds bool `json:"all_rounds"`
	// Categories has, by position, the categories of the data frame's categorical columns: strings,
	// float64s or bools. It only supplies what a file lacks.
	Categories map[int][]any `json:"categories"`
	// Inputs and Classes replace the names of the inputs and of all classes.
	Inputs  []string `json:"inputs"`
	Classes []string `json:"classes"`
	// TextLabels says that the labels of the classes are texts, even if they look like numbers.
	TextLabels bool `json:"text_labels"`
	// Preprocessing is an ONNX file whose output has the features of the model.
	Preprocessing []byte `json:"preprocessing"`
}

// Result is a converted model.
type Result struct {
	Model  *model.Model
	Format Format
	// Notes are sentences that the user must read before relying on the model.
	Notes []string
	// Doubt, if it is not empty, says why the model is probably wrong. It must then not be used
	// unless Check accepts it.
	Doubt string
	// MayBeSparse is set for a model of XGBoost that scores zeros differently if it was trained on a
	// sparse matrix, which it does not record. It must then not be used until the user has said what
	// zero means. Examples cannot tell, since the library scores dense rows alike in both cases.
	MayBeSparse bool

	builder *builder
}

// Import converts a file, whose format it detects from the content.
func Import(file []byte) (m *model.Model, format Format, err error) { return ImportFS(file, nil) }

// ImportFS is like Import, but reads the external data of an ONNX file from dir, the directory that
// holds the file.
func ImportFS(file []byte, dir fs.FS) (m *model.Model, format Format, err error) {
	r, err := Convert(file, Options{Dir: dir})
	return r.Model, r.Format, err
}

// Convert is like Import, with options. After an error, the result has only the format.
func Convert(file []byte, o Options) (*Result, error) { return convert(file, &builder{Options: o}) }

// Versions returns the version of the model that Convert makes of a file. If earlier releases made
// other models of it, their versions follow.
func Versions(file []byte, o Options) ([]string, error) {
	r, err := Convert(file, o)
	if err != nil {
		return nil, err
	}
	versions := []string{fmt.Sprintf("%x", r.Model.Hash())}
	releases := []*builder{{Options: o, lax: true}}
	if o.Preprocessing == nil {
		releases = append(releases, &builder{Options: Options{Dir: o.Dir}, lax: true, earlier: true})
	}
	for _, b := range releases {
		if old, err := convert(file, b); err == nil {
			versions = append(versions, fmt.Sprintf("%x", old.Model.Hash()))
		}
	}
	return slices.Compact(versions), nil
}

func convert(file []byte, b *builder) (r *Result, err error) {
	r = &Result{builder: b}
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case refusal:
			err = cause.error
		default:
			panic(cause)
		}
		if err != nil && r.Format != "" {
			err = fmt.Errorf("%s: %w", r.Format, err)
		}
	}()
	b.categories, b.splitValues = map[int]categories{}, map[int][]float64{}
	r.Format = detect(file)
	if r.Format != XGBoostJSON && r.Format != XGBoostUBJSON && (b.Missing != nil || b.AllRounds) {
		unsupported("option: missing values and rounds can be set only for XGBoost")
	}
	if b.Preprocessing != nil {
		importPreprocessing(b)
	}
	switch r.Format {
	case Weir:
		if b.Inputs != nil || b.Classes != nil || b.Preprocessing != nil {
			unsupported("option: a model that is already converted cannot be changed")
		}
		if r.Model, err = model.Decode(file); err == nil && b.lax && r.Model.Spec().TextLabels {
			spec := r.Model.Spec() // weir model export marks the labels of old models
			spec.TextLabels = false
			r.Model, err = model.New(spec)
		}
		return r, err
	case XGBoostJSON:
		importXGBoost(b, parseJSON(file))
	case XGBoostUBJSON:
		importXGBoost(b, parseUBJSON(file))
	case LightGBM:
		importLightGBM(b, string(file))
	case ONNX:
		importONNX(b, file)
	}
	if !b.earlier {
		b.reduceToBinary()
	}
	b.applyNames()
	r.Notes, r.Doubt, r.MayBeSparse = b.notes, b.doubt, b.mayBeSparse
	r.Model, err = model.New(b.spec)
	return r, err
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
