package train

import (
	"errors"
	"fmt"
	"math"

	"weir/internal/canon"
)

// The formats of the state. Only options with texts have the later ones.
const (
	stateFormat      = 1
	textStateFormat  = 2
	flagsStateFormat = 3 // with TextLabels or UnknownIsNull
)

// codec writes the fields that it is shown, or reads them if it has a reader. One description of
// the state thus serves both directions.
type codec struct {
	out []byte
	in  *canon.Reader
}

func (c *codec) ok() bool { return c.in == nil || c.in.Err() == nil }

func (c *codec) require(condition bool) {
	if !condition && c.in != nil {
		c.in.Fail(errors.New("a value is out of range"))
	}
}

func (c *codec) uint(v *uint64) {
	if c.in != nil {
		*v = c.in.Uvarint()
	} else {
		c.out = canon.AppendUvarint(c.out, *v)
	}
}

func (c *codec) signed(v *int64) {
	if c.in != nil {
		*v = c.in.Varint()
	} else {
		c.out = canon.AppendVarint(c.out, *v)
	}
}

func (c *codec) text(v *string) {
	if c.in != nil {
		*v = c.in.String()
	} else {
		c.out = canon.AppendString(c.out, *v)
	}
}

func (c *codec) bool(v *bool) {
	if c.in != nil {
		*v = c.in.Bool()
	} else {
		c.out = canon.AppendBool(c.out, *v)
	}
}

// int handles a number from 0 to most.
func (c *codec) int(v *int, most int) {
	if c.in != nil {
		*v = c.in.Int(most)
	} else {
		c.out = canon.AppendUvarint(c.out, uint64(*v))
	}
}

func (c *codec) float(v *float64) {
	b := math.Float64bits(*v)
	c.uint(&b)
	*v = math.Float64frombits(b)
	c.require(!math.IsNaN(*v))
}

// floats handles a list whose length is already known.
func (c *codec) floats(list []float64) {
	for i := range list {
		c.float(&list[i])
	}
}

func (c *codec) sums(list []sum) {
	for i := range list {
		c.uint(&list[i].high)
		c.uint(&list[i].low)
	}
}

// codeList handles a list together with its length.
func codeList[T any](c *codec, list *[]T, most int, item func(*T)) {
	n := len(*list)
	if c.int(&n, most); c.in != nil {
		*list = make([]T, min(n, c.in.Len()))
		c.require(len(*list) == n)
	}
	for i := 0; i < len(*list) && c.ok(); i++ {
		item(&(*list)[i])
	}
}

func (o *Options) code(c *codec) {
	format := stateFormat
	if len(o.Vocabularies)+len(o.Classes) > 0 {
		if format = textStateFormat; o.TextLabels || o.UnknownIsNull {
			format = flagsStateFormat
		}
	}
	c.int(&format, flagsStateFormat)
	if format == flagsStateFormat {
		c.bool(&o.TextLabels)
		c.bool(&o.UnknownIsNull)
		c.require(o.TextLabels || o.UnknownIsNull)
	}
	if c.require(format >= stateFormat); format >= textStateFormat {
		codeList(c, &o.Vocabularies, MaxFeatures, func(v *[]string) {
			codeList(c, v, MaxFeatures, c.text)
		})
		codeList(c, &o.Classes, MaxClasses, c.text)
		c.require(len(o.Vocabularies)+len(o.Classes) > 0)
	}
	c.text((*string)(&o.Kind))
	codeList(c, &o.Features, MaxFeatures, c.text)
	c.bool(&o.Classify)
	c.uint(&o.Seed)
	c.float(&o.L2)
	c.float(&o.LearningRate)
	for _, v := range []*int{
		&o.Iterations, &o.Clusters, &o.Restarts, &o.Depth, &o.MinLeafRows, &o.Bins,
	} {
		c.int(v, MaxRows)
	}
}

func (t *Trainer) code(c *codec) {
	c.int(&t.pass, math.MaxInt32)
	c.int(&t.rows, MaxRows)
	c.int(&t.seen, MaxRows)
	c.int(&t.problems, problemsEnd-1)
	c.bool(&t.done)
	c.require(!t.done || t.pass > statisticsPasses)
	for i := range t.columns {
		s := &t.columns[i]
		c.int(&s.count, MaxRows)
		c.float(&s.least)
		c.float(&s.greatest)
		c.float(&s.mean)
		c.uint(&s.sum.high)
		c.uint(&s.sum.low)
		c.require(s.least >= -MaxMagnitude && s.least <= s.greatest && s.greatest <= MaxMagnitude)
		s.setScale()
	}
	if t.pass < statisticsPasses || !c.ok() {
		return
	}
	if c.in != nil {
		if err := t.startLearner(); err != nil {
			c.in.Fail(err)
			return
		}
	}
	t.learner.code(c)
}

// Bytes returns the state of the trainer. It depends on the rows added so far, but not on their
// order.
func (t *Trainer) Bytes() []byte {
	c := &codec{}
	t.options.code(c)
	t.code(c)
	return c.out
}

// Load restores a trainer from the result of [Trainer.Bytes].
func Load(b []byte) (*Trainer, error) {
	c := &codec{in: canon.NewReader(b)}
	var options Options
	options.code(c)
	t, err := Start(options)
	if err == nil {
		t.code(c)
		err = c.in.Close()
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrState, err)
	}
	return t, nil
}
