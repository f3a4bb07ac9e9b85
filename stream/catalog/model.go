package catalog

import (
	"bytes"
	"slices"
	"strconv"

	"weir/internal/canon"
	"weir/stream/blob"
	"weir/stream/model"
	"weir/stream/value"
)

// optionModel is the option that makes a function a model.
const optionModel = "weir.model"

// OptionRequires marks a model that can refuse a number as an unknown category.
const OptionRequires = "weir.model_requires"

// OptionTrainedOn returns the option of a model that has learned the labels of the enum with an id.
func OptionTrainedOn(enum uint32) string {
	return "weir.trained_on." + strconv.FormatUint(uint64(enum), 10)
}

// Model describes a machine learning model. It is stored as a function without parameters whose
// body is the reference to its blob, so it has the names, dependencies and proofs of a function.
type Model struct {
	Hash    blob.Hash // zero until it is trained
	Task    model.Task
	Inputs  []Argument // each is float8 or text
	Outputs []string
	// Margin is set if the output of a binary classifier is a score around 0, not a probability.
	Margin bool
	// Labels is the type in which predict returns the names of Outputs: Float8 or Text. If it is
	// Null, predict returns the number of the class.
	Labels value.Kind
	// Columns are the declared outputs of ML_PREDICT, if any.
	Columns []Argument

	// The remaining fields are zero for an imported model.
	Kind      string // the learning algorithm
	Height    int64  // of the block in which the query ran
	Rows      int64  // that the query returned
	Passes    int64  // taken, once training has ended
	MaxPasses int64
	Failure   string // why training has failed
}

// Ready reports whether the model can be evaluated.
func (m *Model) Ready() bool { return m.Hash != blob.Hash{} }

// Training reports whether the validators are still training the model.
func (m *Model) Training() bool { return !m.Ready() && m.Failure == "" }

// HasTexts reports whether an input is a text.
func (m *Model) HasTexts() bool {
	return slices.ContainsFunc(m.Inputs, func(in Argument) bool { return in.Type.Kind == value.Text })
}

// Describe sets the fields that follow from the model's bytes.
func (m *Model) Describe(of *model.Model) {
	spec := of.Spec()
	m.Hash, m.Task, m.Inputs, m.Outputs = of.Hash(), spec.Task, nil, nil
	for _, in := range spec.Inputs {
		kind := value.Float8
		if len(in.Vocabulary) > 0 {
			kind = value.Text
		}
		m.Inputs = append(m.Inputs, Argument{Name: in.Name, Type: value.Of(kind)})
	}
	for _, out := range spec.Outputs {
		m.Outputs = append(m.Outputs, out.Name)
	}
	m.Margin = of.RawScore()
}

// IsModel reports whether f is a model rather than a callable function.
func (f *Function) IsModel() bool { return f.Options.Get(optionModel) != "" }

// SetModel makes f the model m.
func (f *Function) SetModel(m *Model) {
	b := append(m.Hash[:len(m.Hash):len(m.Hash)], byte(m.Task))
	for _, list := range [...][]Argument{m.Inputs, m.Columns} {
		b = canon.AppendUvarint(b, uint64(len(list)))
		for _, a := range list {
			b = appendArgumentType(canon.AppendString(b, a.Name), a.Type)
		}
	}
	b = canon.AppendUvarint(b, uint64(len(m.Outputs)))
	for _, name := range m.Outputs {
		b = canon.AppendString(b, name)
	}
	b = canon.AppendString(canon.AppendBool(b, m.Margin), m.Kind)
	for _, n := range [...]int64{m.Height, m.Rows, m.Passes, m.MaxPasses} {
		b = canon.AppendVarint(b, n)
	}
	if b = canon.AppendString(b, m.Failure); m.Labels != value.Null {
		b = canon.AppendBool(b, m.Labels == value.Text)
	}
	f.Options = f.Options.With(optionModel, string(b))
}

// Model returns the description stored by SetModel, or nil.
func (f *Function) Model() *Model {
	if !f.IsModel() {
		return nil
	}
	m, rd := new(Model), canon.NewReader([]byte(f.Options.Get(optionModel)))
	for i := range m.Hash {
		m.Hash[i] = rd.Byte()
	}
	m.Task = model.Task(rd.Byte())
	for _, list := range [...]*[]Argument{&m.Inputs, &m.Columns} {
		for range rd.Count() {
			*list = append(*list, Argument{Name: rd.String(), Type: readType(rd)})
		}
	}
	for range rd.Count() {
		m.Outputs = append(m.Outputs, rd.String())
	}
	m.Margin, m.Kind = rd.Bool(), rd.String()
	for _, n := range [...]*int64{&m.Height, &m.Rows, &m.Passes, &m.MaxPasses} {
		*n = rd.Varint()
	}
	if m.Failure = rd.String(); rd.Len() > 0 {
		if m.Labels = value.Float8; rd.Bool() {
			m.Labels = value.Text
		}
	}
	if rd.Close() != nil || m.Task > model.Clustering {
		return nil
	}
	return m
}

// ModelsOf returns the models whose content is a blob.
func (c *Catalog) ModelsOf(h blob.Hash) (out []*Function) {
	for _, f := range c.Functions("") {
		// The body of a model is the reference to its blob, which saves decoding its description.
		if f.IsModel() && bytes.HasSuffix(f.Body, h[:]) {
			out = append(out, f)
		}
	}
	return out
}
