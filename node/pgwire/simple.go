package pgwire

import (
	"cmp"
	"context"
	"slices"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/stream/value"
)

// simple serves a Query message: its statements in order, up to the first that fails.
func (c *conn) simple(sql string) error {
	return c.cycle(func() error { return c.simpleStatements(sql) })
}

// cycle serves a message that, like Sync, ends the implicit transaction and is answered by
// ReadyForQuery.
func (c *conn) cycle(serve func() error) error {
	if err := c.runDeferredInTxn(); err != nil {
		c.skipping = true // an Execute message has failed, so this one is skipped
		return c.report(err)
	}
	err := serve()
	if err = cmp.Or(err, c.endImplicit(err != nil)); err != nil {
		if err := c.report(err); err != nil {
			return err
		}
	}
	c.endStatement()
	return c.ready()
}

func (c *conn) simpleStatements(sql string) error {
	c.putStatement("", nil)
	if err := c.decodeTexts(&sql); err != nil {
		return err
	}
	if err := value.CheckText(sql); err != nil {
		return err
	}
	statements, err := c.parseText(sql)
	if err != nil {
		return err
	}
	if len(statements) == 0 {
		return c.out.send(&pgproto3.EmptyQueryResponse{})
	}
	if len(statements) > 1 && c.joins(statements) {
		calls, err := c.prepareAll(statements)
		converted := func(w *deferredCall) bool { return c.commitsAfterRows(w.call.Prepared) }
		if err == nil && !slices.ContainsFunc(calls, converted) {
			return c.runAtomically(calls)
		}
		// The results of earlier statements precede the error, which then rolls them back.
		if !c.beginImplicit() {
			if err == nil {
				err = c.runAtomically(calls)
			}
			return err
		}
	}
	defer func() { c.rest = restOfTxn{} }()
	for i, s := range statements {
		c.rest = restOfTxn{statements[i+1:], true}
		last := i == len(statements)-1
		if !last { // also after a COMMIT or ROLLBACK in the message
			c.beginImplicit()
		}
		if err := c.simpleStatement(s, last); err != nil {
			return err
		}
	}
	return nil
}

// parseText splits a query string into its statements.
func (c *conn) parseText(text string) ([]Statement, error) {
	if cutter, ok := c.session.(NameCutter); ok {
		var notices []*Error
		text, notices = cutter.CutNames(text)
		for _, n := range notices {
			if err := (&resultWriter{out: c.out}).Notice(n); err != nil {
				return nil, err
			}
		}
	}
	return c.session.Parse(text)
}

// joins reports whether statements may become one transaction.
func (c *conn) joins(all []Statement) bool {
	j, ok := c.session.(Joiner)
	for _, one := range all {
		ok = ok && j.Joins(one)
	}
	return ok
}

// prepareSimple prepares a statement of a Query message, which has no parameters.
func (c *conn) prepareSimple(ctx context.Context, s Statement) (Prepared, error) {
	p, err := s.Prepare(ctx, nil)
	if err != nil {
		return nil, err
	}
	if len(p.Params()) > 0 {
		return nil, errorf(stateNoParameter, "there is no parameter $1")
	}
	return p, c.checkNotAborted(p)
}

func (c *conn) prepareAll(all []Statement) (calls []*deferredCall, err error) {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	c.setRunning(cancel)
	defer c.setRunning(nil)
	for _, one := range all {
		p, err := c.prepareSimple(ctx, one)
		if err != nil {
			return nil, err
		}
		columns := p.Columns()
		calls = append(calls, &deferredCall{
			call: Call{Prepared: p}, columns: columns, formats: make([]int16, len(columns)),
			described: columns != nil,
		})
	}
	return calls, nil
}

// simpleStatement runs one statement. The last one of a message ends its transaction.
func (c *conn) simpleStatement(s Statement, last bool) error {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	var tag string
	var p Prepared
	var err error
	c.cancelable(cancel, func() { p, err = c.prepareSimple(ctx, s) })
	if err == nil {
		c.closePortal("")
		err = c.prefetchQueries(p)
	}
	if err != nil {
		return err
	}
	if c.commitsAfterRows(p) {
		c.beginImplicit()
	}
	c.cancelable(cancel, func() {
		if both, ok := p.(CopyBoth); ok {
			tag, err = c.copyBoth(ctx, both)
			return
		}
		columns := p.Columns()
		w := c.newWriter(ctx, columns, make([]int16, len(columns)))
		switch {
		case copiesOut(p):
			err = w.beginCopy(p)
		case w.columns != nil:
			w.head = rowDescription(p, w.columns, w.formats)
			if one, ok := p.(Constant); !ok || !one.Constant() {
				err = w.describe()
			}
		}
		if in, ok := p.(CopyIn); ok && err == nil && in.CopiesIn() > 0 {
			tag, err = c.copyIn(ctx, in, w, false)
			return
		}
		if err == nil {
			tag, err = p.Execute(ctx, nil, w)
		}
		if err == nil {
			if err = w.describe(); err == nil {
				err = w.endCopy()
			}
		}
	})
	if err == nil && last {
		err = c.endImplicit(false)
	}
	if err != nil {
		return err
	}
	return c.complete(tag)
}

// complete ends a statement that has succeeded.
func (c *conn) complete(tag string) error {
	return c.out.send(&pgproto3.CommandComplete{CommandTag: []byte(tag)})
}

// rowDescription describes the columns of a statement.
func rowDescription(p Prepared, columns []Column, formats []int16) *pgproto3.RowDescription {
	var from []Origin
	if o, ok := p.(Origins); ok {
		from = o.Origins()
	}
	d := &pgproto3.RowDescription{Fields: make([]pgproto3.FieldDescription, len(columns))}
	for i, col := range columns {
		oid, size := col.OnWire()
		d.Fields[i] = pgproto3.FieldDescription{
			Name: []byte(col.Name), DataTypeOID: oid, DataTypeSize: size,
			TypeModifier: TypeModifier(col.Type), Format: formats[i],
		}
		if i < len(from) {
			d.Fields[i].TableOID = from[i].Relation
			d.Fields[i].TableAttributeNumber = from[i].Column
		}
	}
	return d
}
