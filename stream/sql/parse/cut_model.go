package parse

import (
	"github.com/multigres/multigres/go/common/parser"
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/legacy"
)

// CreateModel is
//
//	CREATE [OR REPLACE] MODEL [IF NOT EXISTS] name [INPUT (...)] [OUTPUT (...)] [WITH (...)]
//	{ FROM 'hash' | AS query }
//
// With a query, the statement's tree is that of CREATE TABLE name AS query.
type CreateModel struct {
	Name                 Name
	Replace, IfNotExists bool
	Inputs, Outputs      []ModelColumn
	Options              []ModelOption
	Hash                 *Name // the literal after FROM, or nil
}

// ModelColumn is an item of INPUT or OUTPUT.
type ModelColumn struct {
	Name Name
	Type *ast.TypeName
}

// ModelOption is name = value. As in Flink, the name may be a string.
type ModelOption struct {
	Name  Name
	Value string
}

// DropModel is DROP MODEL [IF EXISTS] name, ... [CASCADE | RESTRICT].
type DropModel struct {
	Names             []Name
	IfExists, Cascade bool
}

func (c *cutter) cutCreateModel() (err error) {
	m, word := &CreateModel{Replace: c.words(1, "or", "replace")}, 1
	if m.Replace {
		word = 3
	}
	if !c.words(0, "create") || !c.words(word, "model") {
		return nil
	}
	at := word + 1
	if m.IfNotExists = c.words(at, "if", "not", "exists"); m.IfNotExists {
		at += 3
	}
	if m.Name, at, err = c.relation(at); err != nil {
		return err
	}
	clauses := at
	if at, err = c.modelClauses(at, m); err != nil {
		return err
	}
	c.clauses.CreateModel = m
	if c.words(at, "as") {
		if at > clauses {
			c.cut(clauses, at)
		}
		if c.replace(word, "TABLE", parser.TABLE); m.Replace {
			c.cut(1, word)
		}
		return nil
	}
	if at == len(c.toks) {
		return &Error{
			SQLState: stateUnsupported, Message: "a model without FROM or AS is not supported",
			Hint: "Validators call no remote service. Use weir model import, or train the model with AS.",
		}
	}
	if !c.words(at, "from") {
		return c.syntax(at)
	}
	hash, err := c.literal(at + 1)
	if m.Hash = &hash; err == nil && at+2 != len(c.toks) {
		return c.syntax(at + 2)
	}
	return err
}

// modelClauses reads INPUT, OUTPUT and WITH, and returns the index of the next token.
func (c *cutter) modelClauses(at int, m *CreateModel) (_ int, err error) {
	columns := func(list *[]ModelColumn) func(i, end int) error {
		return func(i, end int) error {
			col, err := c.modelColumn(i, end)
			*list = append(*list, col)
			return err
		}
	}
	for _, clause := range [...]struct {
		word string
		item func(i, end int) error
	}{
		{"input", columns(&m.Inputs)},
		{"output", columns(&m.Outputs)},
		{"with", func(i, end int) error {
			o, err := c.modelOption(i, end)
			m.Options = append(m.Options, o)
			return err
		}},
	} {
		if c.words(at, clause.word) {
			if at, err = c.eachItem(at+1, clause.item); err != nil {
				return 0, err
			}
		}
	}
	return at, nil
}

// eachItem calls item with the token range of each element of the list that opens at token i. It
// returns the index of the token after the list.
func (c *cutter) eachItem(i int, item func(i, end int) error) (int, error) {
	if !c.punct(i, '(') {
		return 0, c.syntax(i)
	}
	first, depth := i+1, 0
	for i++; i < len(c.toks); i++ {
		switch t := c.toks[i]; {
		case t.punct('(') || t.punct('['):
			depth++
		case depth > 0 && (t.punct(')') || t.punct(']')):
			depth--
		case depth == 0 && (t.punct(',') || t.punct(')')):
			if err := item(first, i); err != nil || t.punct(')') {
				return i + 1, err
			}
			first = i + 1
		}
	}
	return 0, c.syntax(i)
}

func (c *cutter) modelColumn(i, end int) (col ModelColumn, err error) {
	if col.Name, err = c.name(i); err != nil {
		return col, err
	}
	if i+1 == end {
		return col, c.syntax(end)
	}
	toks := c.toks[i+1 : end]
	text := c.source[toks[0].start:toks[len(toks)-1].end]
	if c.words(i+1, "array") && len(toks) == 4 { // Flink's ARRAY<FLOAT>
		text = toks[2].str + "[]"
	}
	c.meter.Pay(grammarTicks * len(toks))
	if tree, err := c.tree("SELECT CAST(NULL AS "+text+")", 0, toks); err == nil {
		Visit(tree, func(n ast.Node) bool {
			if t, ok := n.(*ast.TypeName); ok && col.Type == nil {
				col.Type = t
			}
			n.SetLocation(toks[0].start)
			return true
		})
	}
	if col.Type == nil {
		return col, c.syntax(i + 1)
	}
	return col, nil
}

func (c *cutter) modelOption(i, end int) (o ModelOption, err error) {
	if o.Name, err = c.literal(i); err != nil {
		if o.Name, err = c.name(i); err != nil {
			return o, err
		}
	}
	o.Name.Name = txt.ToLower(o.Name.Name)
	if !c.punct(i+1, '=') {
		return o, c.syntax(i + 1)
	}
	if i += 2; c.punct(i, '-') {
		o.Value, i = "-", i+1
	}
	if i+1 != end {
		return o, c.syntax(min(i+1, end))
	}
	o.Value += c.toks[i].str
	return o, nil
}

func (c *cutter) cutDropModel() error {
	if !c.words(0, "drop", "model") {
		return nil
	}
	d, at := &DropModel{IfExists: c.words(2, "if", "exists")}, 1
	if d.IfExists {
		at += 2
	}
	for more := true; more; more = c.punct(at, ',') {
		name, next, err := c.relation(at + 1)
		if err != nil {
			return err
		}
		d.Names, at = append(d.Names, name), next
	}
	if d.Cascade = c.words(at, "cascade"); d.Cascade || c.words(at, "restrict") {
		at++
	}
	if at != len(c.toks) {
		return c.syntax(at)
	}
	c.clauses.DropModel = d
	return nil
}

// cutGrantOnModel turns ON MODEL m in a GRANT or REVOKE into ON TABLE m.
func (c *cutter) cutGrantOnModel() error {
	if !c.words(0, "grant") && !c.words(0, "revoke") || c.rules.Has(legacy.NewObjectsArePublic) {
		return nil
	}
	for i := 1; i+2 < len(c.toks); i++ {
		// A table can be named model too.
		if c.words(i, "on", "model") && c.toks[i+2].word() && !c.words(i+2, "to") &&
			!c.words(i+2, "from") {
			c.replace(i+1, "TABLE", parser.TABLE)
			c.clauses.OnModel = true
		}
	}
	return nil
}

// cutModelFunctions turns [TABLE(]ML_PREDICT(TABLE t, MODEL m, ...)[)] into ML_PREDICT(t, m, ...),
// an ordinary function in FROM, and likewise ML_EVALUATE. The arguments may be named.
func (c *cutter) cutModelFunctions() error {
	for i := 0; i+1 < len(c.toks); i++ {
		if !c.toks[i].is("ml_predict") && !c.toks[i].is("ml_evaluate") || !c.punct(i+1, '(') {
			continue
		}
		var keywords []int
		end, err := c.eachItem(i+1, func(at, end int) error {
			if at+1 < end && c.toks[at+1].kind == parser.EQUALS_GREATER {
				at += 2
			}
			if at+1 < end && (c.words(at, "table") || c.words(at, "model") && c.toks[at+1].word()) {
				keywords = append(keywords, at)
			}
			return nil
		})
		if c.meter.PaySearch(2 * max(end-i, len(c.toks)-i)); err != nil {
			return nil // the grammar reports it
		}
		wrapped := c.words(i-2, "table") && c.punct(i-1, '(') && c.punct(end, ')')
		if wrapped {
			c.cut(end, end+1)
		}
		for k := len(keywords) - 1; k >= 0; k-- {
			c.cut(keywords[k], keywords[k]+1)
		}
		if wrapped {
			c.cut(i-2, i)
			i -= 2
		}
	}
	return nil
}
