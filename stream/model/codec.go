package model

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"strings"
	"unicode/utf8"

	"weir/internal/canon"
)

// One of these begins every encoded model. Its last byte is the version of the format.
const (
	Magic           = "WEIRMDL\x01"
	textLabelsMagic = "WEIRMDL\x02" // the same encoding, of a model with Spec.TextLabels
)

// The flags of a node. A leaf has none.
const (
	flagSplit = 1 << iota
	flagMissingLeft
	flagZeroMissing
	flagCategorical
	flagsEnd
)

// appendFloat reverses the bytes, as package gob does, so that round numbers and float32 values
// make short varints.
func appendFloat(b []byte, v float64) []byte {
	return canon.AppendUvarint(b, bits.ReverseBytes64(math.Float64bits(v)))
}

func appendInt(b []byte, v int) []byte { return canon.AppendUvarint(b, uint64(v)) }

func appendList[T any](b []byte, list []T, item func([]byte, T) []byte) []byte {
	b = appendInt(b, len(list))
	for _, v := range list {
		b = item(b, v)
	}
	return b
}

func (s Spec) encode() []byte {
	magic := Magic
	if s.TextLabels {
		magic = textLabelsMagic
	}
	b := append([]byte(magic), byte(s.Task))
	b = appendList(b, s.Inputs, func(b []byte, in Input) []byte {
		b = appendFloat(canon.AppendString(b, in.Name), in.Baseline)
		return appendList(b, in.Vocabulary, canon.AppendString[string])
	})
	b = appendList(b, s.Steps, func(b []byte, step Step) []byte {
		b = canon.AppendBool(append(b, byte(step.Op)), step.Single)
		b = appendList(appendList(b, step.In, appendInt), step.Values, appendFloat)
		return appendList(b, step.Trees, func(b []byte, t Tree) []byte {
			return appendList(appendInt(b, t.Output), t.Nodes, appendNode)
		})
	})
	return appendList(b, s.Outputs, func(b []byte, out Output) []byte {
		return appendInt(appendInt(canon.AppendString(b, out.Name), out.Slot), out.Margin)
	})
}

func appendNode(b []byte, n Node) []byte {
	if len(n.Leaf) > 0 {
		return appendList(appendFloat(append(b, 0), n.Cover), n.Leaf, appendFloat)
	}
	flags := byte(flagSplit)
	if n.MissingLeft {
		flags |= flagMissingLeft
	}
	if n.ZeroMissing {
		flags |= flagZeroMissing
	}
	if len(n.Categories) > 0 {
		flags |= flagCategorical
	}
	b = appendFloat(appendInt(appendFloat(append(b, flags), n.Cover), n.Feature), n.Threshold)
	if len(n.Categories) == 0 {
		return b
	}
	return appendList(b, n.Categories, func(b []byte, c uint32) []byte { return appendInt(b, int(c)) })
}

// Decode validates an encoded model and prepares it for evaluation, in time and memory linear in
// the length of b. It does not retain b.
func Decode(b []byte) (*Model, error) {
	if len(b) > MaxBytes {
		return nil, fmt.Errorf("%w: %d bytes, at most %d", ErrLimit, len(b), MaxBytes)
	}
	m := &Model{spec: Spec{TextLabels: bytes.HasPrefix(b, []byte(textLabelsMagic))}}
	if !m.spec.TextLabels && !bytes.HasPrefix(b, []byte(Magic)) {
		return nil, fmt.Errorf("%w: not a Weir model of format 1 or 2", ErrInvalid)
	}
	d := &decoder{Reader: canon.NewReader(b[len(Magic):])}
	m.spec.Task = Task(d.Byte())
	m.spec.Inputs = readList(d, "inputs", MaxInputs, d.input)
	m.spec.Steps = readList(d, "steps", MaxSteps, d.step)
	m.spec.Outputs = readList(d, "outputs", MaxOutputs, d.output)
	d.require(m.spec.Task <= Clustering, "unknown task")
	d.require(len(m.spec.Inputs) > 0 && len(m.spec.Outputs) > 0, "no inputs or no outputs")
	d.require(m.spec.Task != Binary || len(m.spec.Outputs) == 1, "binary task with several outputs")
	d.require(!m.spec.TextLabels || m.spec.classifies(), "text labels without classes")
	if err := d.Close(); d.exceeded {
		return nil, fmt.Errorf("%w: %w", ErrLimit, err)
	} else if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	m.encoded, m.hash, m.codes = bytes.Clone(b), sha256.Sum256(b), d.codes
	m.compile()
	return m, nil
}

// decoder reads and validates in one pass. The first error stops every loop.
type decoder struct {
	*canon.Reader
	slots    int // defined so far
	codes    []map[string]int
	exceeded bool // the error is that of a limit
}

func (d *decoder) require(ok bool, problem string) {
	if !ok && d.Err() == nil {
		d.Fail(errors.New(problem))
	}
}

func (d *decoder) limit(what string, n, most int) {
	if n > most && d.Err() == nil {
		d.exceeded = true
		d.Fail(fmt.Errorf("%d %s, at most %d", n, what, most))
	}
}

// readList grows the list as it reads, so that a false count cannot allocate much.
func readList[T any](d *decoder, what string, most int, item func() T) []T {
	n := d.Count()
	d.limit(what, n, most)
	if n == 0 {
		return nil
	}
	list := make([]T, 0, min(n, 256))
	for len(list) < n && d.Err() == nil {
		list = append(list, item())
	}
	return list
}

func (d *decoder) index(n int, problem string) int {
	v := d.Uvarint()
	d.require(v < uint64(n), problem)
	return int(v % uint64(max(n, 1)))
}

func (d *decoder) slot() int { return d.index(d.slots, "reference to an undefined slot") }

func (d *decoder) float() float64 {
	v := math.Float64frombits(bits.ReverseBytes64(d.Uvarint()))
	d.require(!math.IsNaN(v), "a number is NaN")
	return v
}

func (d *decoder) finite() float64 {
	v := d.float()
	d.require(!math.IsInf(v, 0), "a number is infinite")
	return v
}

func (d *decoder) name() string {
	s := d.String()
	d.limit("bytes in a name", len(s), MaxNameLength)
	d.require(utf8.ValidString(s) && !strings.Contains(s, "\x00"), "a name is not valid text")
	return s
}

func (d *decoder) input() Input {
	in := Input{Name: d.name(), Baseline: d.finite()}
	in.Vocabulary = readList(d, "entries of a vocabulary", MaxSlots, d.name)
	codes := make(map[string]int, len(in.Vocabulary))
	for i, text := range in.Vocabulary {
		codes[text] = i
	}
	d.require(len(codes) == len(in.Vocabulary), "duplicate entry in a vocabulary")
	d.codes = append(d.codes, codes)
	d.slots++
	return in
}

func (d *decoder) output() Output {
	return Output{Name: d.name(), Slot: d.slot(), Margin: d.slot()}
}

func (d *decoder) step() Step {
	s := Step{Op: Op(d.Byte()), Single: d.Bool()}
	s.In = readList(d, "arguments of a step", MaxSlots, d.slot)
	s.Values = readList(d, "values", MaxBytes, d.finite)
	s.Trees = readList(d, "trees", MaxBytes, func() Tree { return d.tree(&s) })
	in, values := len(s.In), len(s.Values)
	var fits bool
	switch {
	case s.Op == Constant:
		fits = in == 0 && values > 0
	case s.Op == Trees:
		fits = in > 0 && values > 0
	case s.Op == Dense:
		fits = in > 0 && values > 0 && values%(in+1) == 0
	case s.Op == Distance:
		fits = in > 0 && values > 0 && values%in == 0
	case s.Op == Softmax, s.Op == Require, s.Op.unary():
		fits = in > 0 && values == 0
	case s.Op.binary():
		fits = in > 0 && in%2 == 0 && values == 0
	default:
		d.require(false, "unknown operation")
	}
	d.require(fits && (s.Op == Trees || s.Trees == nil), "arguments do not fit the operation")
	d.slots += s.Width()
	d.limit("slots", d.slots, MaxSlots)
	return s
}

func (d *decoder) tree(s *Step) Tree {
	t := Tree{Output: d.index(len(s.Values), "a tree adds to an undefined result")}
	// seen counts the nodes read, and reached those that have a parent or are the root.
	seen, reached, levelEnd, depth, width := 0, 1, 1, 0, 0
	t.Nodes = readList(d, "nodes", MaxBytes, func() Node {
		d.require(seen < reached, "a node has no parent")
		if seen == levelEnd {
			levelEnd, depth = reached, depth+1
			d.limit("levels of splits", depth, MaxDepth)
		}
		seen++
		n := d.node(len(s.In))
		if n.Leaf == nil {
			reached += 2
			return n
		}
		d.require(width == 0 || width == len(n.Leaf), "leaves of a tree differ in length")
		width = len(n.Leaf)
		return n
	})
	d.require(seen == reached, "a tree lacks nodes")
	d.require(t.Output+width <= len(s.Values), "a tree adds to an undefined result")
	return t
}

func (d *decoder) node(features int) Node {
	flags := d.Byte()
	n := Node{Cover: d.finite()}
	d.require(!math.Signbit(n.Cover), "negative cover")
	if flags == 0 {
		n.Leaf = readList(d, "values of a leaf", MaxSlots, d.finite)
		d.require(n.Leaf != nil, "a leaf has no value")
		return n
	}
	d.require(flags&flagSplit != 0 && flags < flagsEnd, "unknown flags of a node")
	n.MissingLeft, n.ZeroMissing = flags&flagMissingLeft != 0, flags&flagZeroMissing != 0
	n.Feature = d.index(features, "a split reads an undefined feature")
	n.Threshold = d.float()
	if flags&flagCategorical == 0 {
		return n
	}
	previous := -1
	n.Categories = readList(d, "categories", MaxBytes, func() uint32 {
		c := d.Int(math.MaxInt32)
		d.limit("as a category", c, MaxCategory)
		d.require(c > previous, "categories are not ascending")
		previous = c
		return uint32(c)
	})
	d.require(n.Categories != nil, "a categorical split has no categories")
	d.require(n.Threshold >= -1, "a categorical split has a threshold below -1")
	return n
}
