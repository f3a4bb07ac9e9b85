package pgwire

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/pgwire/format"
	"weir/stream/value"
)

// statement is a prepared statement of the extended protocol.
type statement struct {
	prepared Prepared // nil for an empty query string
	params   []value.Type
	as       []uint32 // of the parameters, like Column.As; nil: none
	columns  []Column
	copies   bool // rows leave as COPY data
	hints    []uint32
	parsed   Statement

	// Computed when they are first needed, since every execution needs them.
	paramOIDs   []uint32
	description *pgproto3.RowDescription

	planBytes int64 // see Sized

	text string
	sql  bool // PREPARE has named it
	made time.Time
}

// describe asks the prepared statement what it takes and gives.
func (s *statement) describe() {
	s.params, s.columns = s.prepared.Params(), s.prepared.Columns()
	s.copies, s.paramOIDs, s.description = copiesOut(s.prepared), nil, nil
	if p, ok := s.prepared.(CatalogParams); ok {
		s.as = p.ParamsAs()
	}
}

// newStatement reports whether there is room for a statement of this name.
func (c *conn) newStatement(name string) error {
	if name == "" {
		c.setStatement("", nil)
	} else if c.statements[name] != nil {
		return errorf(stateDuplicate, "prepared statement %q already exists", name)
	}
	if len(c.statements) >= c.server.config.Limits.Statements {
		return errorf(stateTooMany, "session has %d prepared statements, the limit",
			len(c.statements))
	}
	return nil
}

// checkPreparedBytes reports whether the session may keep another statement of the given size.
// Small ones are bounded by their number.
func (c *conn) checkPreparedBytes(size int) error {
	if size <= flushBytes {
		return nil
	}
	for _, s := range c.statements {
		size += len(s.text)
	}
	limit := preparedMessages * max(DefaultMessageBytes, c.server.config.Limits.MessageBytes)
	if size > limit {
		return errorf(stateTooMany, "prepared statements of the session exceed the limit of %d bytes",
			limit)
	}
	return nil
}

// newPortal reports whether there is room for a portal of this name.
func (c *conn) newPortal(name string) error {
	if name == "" {
		c.closePortal("")
	} else if c.portals[name] != nil {
		return errorf(stateDuplicatePortal, "cursor %q already exists", name)
	}
	if len(c.portals) >= c.server.config.Limits.Portals {
		return errorf(stateTooMany, "session has %d portals, the limit", len(c.portals))
	}
	return nil
}

func (c *conn) addPortal(p *portal) {
	c.portalCount++
	p.number, c.portals[p.name] = c.portalCount, p
}

func (c *conn) parse(m *pgproto3.Parse) error {
	if m.Name == "" { // it is gone even if this message fails
		c.setStatement("", nil)
	}
	for _, text := range []string{m.Name, m.Query} {
		if err := value.CheckText(text); err != nil {
			return err
		}
	}
	if err := c.checkPreparedBytes(len(m.Query)); err != nil {
		return err
	}
	parts, err := c.parseText(m.Query)
	if err != nil {
		return err
	}
	if len(parts) > 1 {
		return errorf(stateSyntax, "cannot insert multiple commands into a prepared statement")
	}
	s := &statement{
		hints: append([]uint32(nil), m.ParameterOIDs...), text: m.Query, made: time.Now(),
	}
	if len(parts) == 1 {
		s.parsed = parts[0]
		ctx, cancel := context.WithCancel(c.ctx)
		defer cancel()
		c.cancelable(cancel, func() {
			s.prepared, err = parts[0].Prepare(ctx, s.hints)
		})
		if err == nil {
			err = c.checkNotAborted(s.prepared)
		}
		if err != nil {
			return err
		}
		s.describe()
	}
	if err := c.newStatement(m.Name); err != nil {
		return err
	}
	if err := c.reserveStatement(m.Name, s); err != nil {
		return err
	}
	c.setStatement(m.Name, s)
	return c.out.send(&pgproto3.ParseComplete{})
}

func (c *conn) bind(m *pgproto3.Bind) error {
	s, err := c.statement(m.PreparedStatement)
	if err != nil {
		return err
	}
	if len(m.Parameters) != len(s.params) {
		return errorf(stateProtocol,
			"bind message supplies %d parameters, but prepared statement %q requires %d",
			len(m.Parameters), m.PreparedStatement, len(s.params))
	}
	if err := c.checkNotAborted(s.prepared); err != nil {
		return err
	}
	if err := c.newPortal(m.DestinationPortal); err != nil {
		return err
	}
	if s, err = c.renewed(s); err != nil {
		return err
	}
	p := &portal{name: m.DestinationPortal, statement: s}
	for _, v := range m.Parameters {
		p.bytes += len(v)
	}
	err = c.out.charset().DecodeParams(s.params, m.ParameterFormatCodes, m.Parameters)
	if err != nil {
		return err
	}
	p.args, err = format.ParseParams(s.params, s.oids(), m.ParameterFormatCodes, m.Parameters,
		format.Input{Settings: c.inputSettings(s.params), Narrow: c.narrow})
	if err != nil {
		return err
	}
	if p.formats, err = format.Codes(m.ResultFormatCodes, len(s.columns), "result"); err != nil {
		return err
	}
	c.addPortal(p)
	return c.out.send(&pgproto3.BindComplete{})
}

// renewed is a statement as it is now, if that can differ from what was parsed.
func (c *conn) renewed(s *statement) (*statement, error) {
	if _, ok := s.prepared.(Renewed); !ok || s.parsed == nil {
		return s, nil
	}
	if err := c.runDeferredInTxn(); err != nil { // what it depends on may wait for the Sync
		return nil, err
	}
	now := *s
	var err error
	if now.prepared, err = s.parsed.Prepare(c.ctx, s.hints); err != nil {
		return nil, err
	}
	now.describe()
	return &now, nil
}

func (c *conn) describe(m *pgproto3.Describe) error {
	if m.ObjectType == 'P' {
		p, err := c.portal(m.Name)
		if err != nil {
			return err
		}
		if err := c.checkDescribable(p.statement); err != nil {
			return err
		}
		return c.describeRows(p.statement, p.formats)
	}
	s, err := c.statement(m.Name)
	if err != nil {
		return err
	}
	if err := c.checkDescribable(s); err != nil {
		return err
	}
	if err := c.out.send(&pgproto3.ParameterDescription{ParameterOIDs: s.oids()}); err != nil {
		return err
	}
	return c.describeRows(s, make([]int16, len(s.columns)))
}

// checkDescribable refuses to describe rows in a failed transaction, as PostgreSQL does.
func (c *conn) checkDescribable(s *statement) error {
	if s.columns == nil || s.copies {
		return nil
	}
	return c.checkNotAborted(s.prepared)
}

// oids are the types in which the client sends the parameters.
func (s *statement) oids() []uint32 {
	if s.paramOIDs != nil {
		return s.paramOIDs
	}
	oids := make([]uint32, len(s.params))
	for i, t := range s.params {
		oids[i] = OID(t)
		if i < len(s.hints) && s.hints[i] != 0 {
			if h, ok := format.TypeByOID(s.hints[i]); ok && h.Kind == t.Kind && h.Elem == t.Elem {
				oids[i] = s.hints[i] // varchar stays varchar
				continue
			}
		}
		if i < len(s.as) && s.as[i] != 0 {
			oids[i] = s.as[i]
		}
	}
	s.paramOIDs = oids
	return oids
}

func (c *conn) describeRows(s *statement, formats []int16) error {
	if s.columns == nil || s.copies {
		return c.out.send(&pgproto3.NoData{})
	}
	if s.description == nil {
		s.description = rowDescription(s.prepared, s.columns, formats)
	}
	for i := range s.description.Fields {
		s.description.Fields[i].Format = formats[i]
	}
	return c.out.send(s.description)
}

func (c *conn) execute(m *pgproto3.Execute) error {
	p, err := c.portal(m.Portal)
	if err != nil {
		return err
	}
	if p.statement.prepared == nil && p.cursor == nil {
		return c.out.send(&pgproto3.EmptyQueryResponse{})
	}
	if err := c.checkNotAborted(p.statement.prepared); err != nil {
		return err
	}
	if p.finished || p.cursor != nil {
		return c.executeAgain(p)
	}
	if len(c.portals) > 1 {
		if err := c.prefetchQueries(p.statement.prepared); err != nil {
			return err
		}
	}
	limit := int(m.MaxRows)
	if p.statement.columns == nil || p.statement.copies { // PostgreSQL suspends neither
		limit = 0
	}
	if p.unstarted() && c.deferCall(p, limit) {
		if len(c.waits) >= maxDeferredCalls || c.waitsBytes >= maxDeferredBytes {
			return c.runDeferredInTxn()
		}
		return nil
	}
	if err := c.runDeferredInTxn(); err != nil {
		return err
	}
	if in, ok := p.statement.prepared.(CopyIn); ok && in.CopiesIn() > 0 {
		return c.takeCopy(p, in)
	}
	paging := limit > 0 && strategyOf(p.statement.prepared) != RunToCompletion
	if p.unstarted() && (c.commitsAfterRows(p.statement.prepared) || c.pipelineContinues(paging)) {
		c.beginImplicit()
	}
	if c.whole && p.unstarted() {
		_, c.rest.known = c.peek().(*pgproto3.Sync)
		defer func() { c.rest = restOfTxn{} }()
	}
	var suspended bool
	p.start(c)
	if p.statement.copies {
		if err := p.writer.beginCopy(p.statement.prepared); err != nil {
			return err
		}
	}
	c.cancelable(p.cancel, func() { suspended = p.run(limit) })
	if suspended {
		return c.out.send(&pgproto3.PortalSuspended{})
	}
	if p.err != nil {
		return p.err
	}
	return c.complete(p.tag)
}

// executeAgain executes a portal that has finished. One that has returned rows returns no more.
func (c *conn) executeAgain(p *portal) error {
	if err := c.runDeferredInTxn(); err != nil { // it may be among them
		return err
	}
	if p.cursor != nil || p.err != nil || p.statement.columns == nil || p.statement.copies {
		return errorf(stateWrongState, "portal %q cannot be run", p.name)
	}
	return c.complete(withCount(p.tag, 0))
}

// close drops a statement or portal; one that is not there is no error.
func (c *conn) close(m *pgproto3.Close) error {
	if m.ObjectType == 'P' {
		if p := c.portals[m.Name]; p != nil && p.lasts { // it must survive if a deferred call fails
			if err := c.runDeferredInTxn(); err != nil {
				return err
			}
		}
		c.closePortal(m.Name)
	} else {
		c.setStatement(m.Name, nil)
	}
	return c.out.send(&pgproto3.CloseComplete{})
}

func (c *conn) sync() error {
	failed := c.skipping
	c.skipping, c.since = false, time.Time{}
	err := c.runDeferred()
	if ended := c.endImplicit(failed || err != nil); err == nil {
		err = ended
	}
	if err != nil {
		if err := c.report(err); err != nil {
			return err
		}
	}
	c.endStatement()
	return c.ready()
}

// endStatement ends what lives only as long as a transaction. In a block that has failed portals
// stay, since it may go back to a savepoint.
func (c *conn) endStatement() {
	if c.txStatus() != TxIdle {
		return
	}
	for name, p := range c.portals {
		if !p.lasts {
			c.closePortal(name)
		}
	}
}

func (c *conn) statement(name string) (*statement, error) {
	if s := c.statements[name]; s != nil {
		return s, nil
	}
	if name == "" {
		return nil, errorf(stateNoStatement, "unnamed prepared statement does not exist")
	}
	return nil, errorf(stateNoStatement, "prepared statement %q does not exist", name)
}

func (c *conn) portal(name string) (*portal, error) {
	if p := c.portals[name]; p != nil {
		return p, nil
	}
	return nil, errorf(stateNoPortal, "portal %q does not exist", name)
}

func (c *conn) closePortal(name string) {
	if p := c.portals[name]; p != nil {
		delete(c.portals, name)
		p.close()
	}
}

func (c *conn) closePortals() {
	for name := range c.portals {
		c.closePortal(name)
	}
}
