package pgwire

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/stream/value"
)

// simple serves a Query message: its statements in order, up to the first that fails.
func (c *conn) simple(sql string) error {
	c.closePortal("")
	delete(c.statements, "")
	err := c.runDeferred()
	if err == nil {
		err = c.simpleStatements(sql)
	}
	if err = cmp.Or(err, c.endImplicit(err != nil)); err != nil {
		if err := c.report(err); err != nil {
			return err
		}
	}
	c.endStatement()
	return c.ready()
}

func (c *conn) simpleStatements(sql string) error {
	if err := value.CheckText(sql); err != nil {
		return err
	}
	statements, err := c.session.Parse(sql)
	if err != nil {
		return err
	}
	if len(statements) == 0 {
		return c.out.send(&pgproto3.EmptyQueryResponse{})
	}
	if len(statements) > 1 && c.joins(statements) {
		return c.simpleTogether(statements)
	}
	for i, s := range statements {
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

// joins reports whether statements may become one transaction.
func (c *conn) joins(all []Statement) bool {
	j, ok := c.session.(Joiner)
	for _, one := range all {
		ok = ok && j.Joins(one)
	}
	return ok
}

// simpleTogether runs the statements of a message as one transaction.
func (c *conn) simpleTogether(all []Statement) error {
	calls, err := c.prepareAll(all)
	if err != nil {
		return err
	}
	return c.runAtomically(calls)
}

func (c *conn) prepareAll(all []Statement) (calls []*deferredCall, err error) {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	c.setRunning(cancel)
	defer c.setRunning(nil)
	for _, one := range all {
		p, err := one.Prepare(ctx, nil)
		if err != nil {
			return nil, err
		}
		if len(p.Params()) > 0 {
			return nil, errorf(stateNoParameter, "there is no parameter $1")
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
	var copied bool
	var err error
	c.cancelable(cancel, func() {
		var p Prepared
		if p, err = s.Prepare(ctx, nil); err != nil {
			return
		}
		if len(p.Params()) > 0 {
			err = errorf(stateNoParameter, "there is no parameter $1")
			return
		}
		if both, ok := p.(CopyBoth); ok {
			tag, err = c.copyBoth(ctx, both)
			return
		}
		w := &resultWriter{
			ctx: ctx, out: c.out, columns: p.Columns(), settings: c.settings(),
			formats: make([]int16, len(p.Columns())),
		}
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
			tag, err = c.copyIn(ctx, in, w)
			return
		}
		if err == nil {
			tag, err = p.Execute(ctx, nil, w)
		}
		if copied = w.copy; err == nil {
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
	return c.complete(tag, copied)
}

// complete ends a statement that has succeeded.
func (c *conn) complete(tag string, copied bool) error {
	if copied {
		if err := c.out.send(&pgproto3.CopyDone{}); err != nil {
			return err
		}
	}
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
