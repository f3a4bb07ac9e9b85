package model

import (
	"crypto/sha256"
	"errors"
	"math"
)

// Limits of a model.
const (
	MaxBytes      = 16 << 20 // length of the encoding
	MaxInputs     = 4096
	MaxOutputs    = 1024
	MaxSteps      = 4096
	MaxSlots      = 1 << 16 // inputs and the results of all steps
	MaxDepth      = 128     // splits on a path through a tree
	MaxCategory   = 1<<24 - 1
	MaxNameLength = 1024 // bytes of a name or of a vocabulary's entry
)

// The errors of [New] and [Decode] wrap one of these.
var (
	ErrInvalid = errors.New("invalid model")
	ErrLimit   = errors.New("model exceeds a limit")
)

// Task says what the outputs of a model mean.
type Task uint8

// The tasks.
const (
	Regression Task = iota // one value for each target
	Binary                 // one output: the probability or score of the second class
	Multiclass             // the probability or score of each class
	Clustering             // the distance to each centre
)

func (t Task) String() string {
	return [...]string{"regression", "binary", "multiclass", "clustering"}[t]
}

// Spec describes a model.
type Spec struct {
	Task    Task
	Inputs  []Input
	Steps   []Step
	Outputs []Output
	// TextLabels says that the names of the classes are texts, although all of them look like
	// numbers. Only such a model needs format 2: see [Spec.MarkTextLabels].
	TextLabels bool
}

// Input is one argument of a model.
type Input struct {
	Name string
	// Baseline is the value with which the [Permutation] method compares a row. That of a text is
	// [Unknown] if the model has a rule for unknown texts.
	Baseline float64
	// Vocabulary lists the known values of a text input; see [Model.Code]. A numeric input has none.
	Vocabulary []string
}

// Output is one result of a model.
type Output struct {
	Name string
	Slot int
	// Margin is the slot that [Predictor.Explain] explains: the score before the link function,
	// such as the log-odds of a probability, or else Slot.
	Margin int
}

// Op is the operation of a step. The numbers are part of the format.
type Op uint8

// Operations on all the slots that a step reads.
const (
	Constant Op = iota + 1 // reads nothing; the results are Values
	Trees                  // one result for each of Values, to which the trees add their leaves
	Dense                  // Values has, for each result, a bias and then a weight for each slot
	Distance               // Values has the centres; the results are Euclidean distances
	Softmax
	Require // no results; if a slot is 0, all outputs of the model are NULL
)

// Element-wise operations with one argument.
const (
	Copy Op = iota + 16
	Abs
	Sqrt
	Exp
	Ln
	Sigmoid
	Tanh
	Softplus
	Erf
	Trunc
)

// Element-wise operations with two arguments. The first half of In has the left arguments.
const (
	Add Op = iota + 32
	Sub
	Mul
	Div
	Min
	Max
	Equal    // 1 or 0; NULL equals NULL
	Coalesce // the left argument unless it is NULL
)

func (op Op) unary() bool  { return op >= Copy && op <= Trunc }
func (op Op) binary() bool { return op >= Add && op <= Coalesce }

// Step computes new slots from earlier ones.
type Step struct {
	Op Op
	// Single rounds the results to float32. Trees also round their inputs and every partial sum.
	Single bool
	In     []int
	Values []float64
	Trees  []Tree
}

// Width returns the number of slots that the step appends.
func (s *Step) Width() int {
	switch {
	case s.Op == Constant || s.Op == Trees:
		return len(s.Values)
	case s.Op == Dense:
		return len(s.Values) / (len(s.In) + 1)
	case s.Op == Distance:
		return len(s.Values) / max(len(s.In), 1)
	case s.Op == Require:
		return 0
	case s.Op.binary():
		return len(s.In) / 2
	}
	return len(s.In)
}

// Tree is a binary decision tree.
type Tree struct {
	// Output is the first of the step's results to which a leaf adds its values.
	Output int
	// Nodes are in breadth-first order: the children of the k-th split, counted from 0, are the
	// nodes 2k+1 and 2k+2.
	Nodes []Node
}

// Node is a leaf if Leaf has values, and otherwise a split.
//
// A numeric split sends x to the left if x <= Threshold. A strict comparison is expressed by the
// next lower threshold. A categorical split sends x to the left if x > Threshold and x, truncated
// to an integer, is one of Categories.
type Node struct {
	Leaf []float64
	// Cover is the weight of the training rows that reached the node, or 0 if it is unknown.
	Cover       float64
	Feature     int // index into the step's In
	Threshold   float64
	Categories  []uint32 // ascending
	MissingLeft bool
	ZeroMissing bool // magnitudes up to NearZero count as missing
}

// NearZero is the largest magnitude that LightGBM treats as zero.
const NearZero = float64(float32(1e-35))

// Model is a validated model. It is immutable and safe for concurrent use; callers must not modify
// the slices that its methods return.
type Model struct {
	spec    Spec
	encoded []byte
	hash    [sha256.Size]byte
	steps   []compiledStep
	slots   int
	codes   []map[string]int // by input
	closed  []bool           // by input: see Refuses
	work    int64            // nanoseconds
}

// New validates a description and returns its model, which shares no memory with it.
func New(spec Spec) (*Model, error) { return Decode(spec.encode()) }

// Spec returns the description of the model.
func (m *Model) Spec() Spec { return m.spec }

// Bytes returns the canonical encoding.
func (m *Model) Bytes() []byte { return m.encoded }

// Hash returns the model's version, the SHA-256 of its encoding.
func (m *Model) Hash() [sha256.Size]byte { return m.hash }

// Code returns the number that represents a text as the value of an input: its index in the
// input's vocabulary, or [Unknown].
func (m *Model) Code(input int, text string) float64 {
	if len(text) <= MaxNameLength { // bounds the work of hashing
		if code, ok := m.codes[input][text]; ok {
			return float64(code)
		}
	}
	return Unknown
}

// Scalar reduces the outputs for one row to a single value: the index of the likeliest class or of
// the nearest centre, the lowest among equals, or else the first output. An index is NULL if any
// output is.
func (m *Model) Scalar(outputs []float64) float64 {
	task, best := m.spec.Task, 0
	if task == Regression || task == Binary {
		return outputs[0]
	}
	for i, v := range outputs {
		switch {
		case math.IsNaN(v):
			return v
		case task == Multiclass && v > outputs[best], task == Clustering && v < outputs[best]:
			best = i
		}
	}
	return float64(best)
}
