package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// Parse implements pgwire.Session.
func (s *session) Parse(text string) ([]pgwire.Statement, error) {
	large, err := s.parseLarge(text)
	if large != nil {
		return large, nil
	}
	var raws []plancache.Raw
	if err == nil {
		s.plans.Memory, s.plans.Database = &s.Queries.Pool, s.Private
		if raws, err = s.plans.Parse(text); err != nil {
			if other := pgcatalog.EmitWithData(text); other != text {
				raws, err = s.plans.Parse(other)
			}
		}
	}
	if err != nil {
		if s.status == 0 && sql.OpensStatementSet(text) {
			s.status = pgwire.TxBlock // or else the rest of the set would commit without this statement
		}
		s.Activity.reportDone(0, ClientError(err))
		return nil, ClientError(err)
	}
	out := make([]pgwire.Statement, len(raws))
	for i := range raws {
		out[i] = &parsedStatement{s, &raws[i]}
	}
	return out, nil
}

// parsedStatement is a statement of a session that has been parsed but not bound.
type parsedStatement struct {
	s   *session
	raw *plancache.Raw
}

// Prepare implements pgwire.Statement.
func (t *parsedStatement) Prepare(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
	p, err := t.prepare(ctx, oids)
	if err != nil {
		t.s.Activity.reportDone(0, ClientError(err))
		return nil, ClientError(err)
	}
	return p, nil
}

func (t *parsedStatement) prepare(ctx context.Context, oids []uint32) (*prepared, error) {
	if err := t.s.checkNotAborted(t.raw); err != nil {
		return nil, err
	}
	var declared []value.Type
	raw := t.raw
	text, err := t.s.translateDump(ctx, raw)
	if err != nil {
		return nil, err
	}
	text, oids = pgcatalog.WithoutVoid(text, oids)
	if raw, err = t.s.withText(raw, text); err != nil {
		return nil, err
	}
	oids = slices.Clone(oids)
	for i, oid := range pgcatalog.OidParams(t.raw.Text) {
		if i == len(oids) {
			oids = append(oids, 0)
		}
		if oids[i] == 0 {
			oids[i] = oid
		}
	}
	state, err := t.s.stateFor(ctx, raw)
	if err != nil {
		return nil, err
	}
	if text, err = withDeclaredCasts(raw.Text, oids, state.Catalog()); err == nil {
		raw, err = t.s.withText(raw, text)
	}
	if err != nil {
		return nil, err
	}
	for _, oid := range oids {
		declared = append(declared, declaredType(oid, state.Catalog()))
	}
	t.s.describing = true
	defer func() { t.s.describing = false }()
	b, err := t.s.bindOver(state, raw, sql.Options{ParamTypes: declared}, pgcatalog.Transactions{})
	if err != nil {
		return nil, err
	}
	p := &prepared{s: t.s, raw: raw, stmt: b.stmt, wireTypes: b.wireTypes}
	p.directive = pgcatalog.IsDirective(t.raw.Text)
	if slices.ContainsFunc(p.Params(), value.Type.HoldsRows) {
		p.rowTypes = state.Catalog()
	}
	if !b.system {
		p.cat, p.described = b.state.Catalog(), keepBinding(b)
	}
	return p, nil
}

// withText returns a statement with the settings of raw and the given text.
func (s *session) withText(raw *plancache.Raw, text string) (*plancache.Raw, error) {
	if text == raw.Text {
		return raw, nil
	}
	again, err := plancache.Parse(text, s.Private)
	if err != nil {
		return nil, err
	}
	again[0].Settings, again[0].Custom = raw.Settings, raw.Custom
	return &again[0], nil
}

// prepared is a prepared statement of a session.
type prepared struct {
	rowTypes *catalog.Catalog // names the row types of the parameters; nil if none has one

	s    *session
	raw  *plancache.Raw
	stmt sql.Statement    // as bound for its description
	cat  *catalog.Catalog // the catalog that it was bound against; nil for a system query

	described  *keptBinding      // of stmt
	generic    *keptBinding      // of the last execution that had a generic plan
	parameters *parse.Parameters // set by inlineParams

	wireTypes   []pgwire.Column // see bound.wireTypes
	untemplated bool            // bindInlined has declined it
	partial     bool            // it is a piece of a largeInsert
	directive   bool            // it was a directive of a dump
}

var _ pgwire.CatalogParams = (*prepared)(nil)

// rebind binds the statement for one execution, because the catalog may have changed and the
// parameter values are now known. A statement without parameters reuses its binding if the catalog
// and the relevant settings are unchanged.
func (p *prepared) rebind(ctx context.Context, args []value.Datum) (*bound, error) {
	return p.s.bindFresh(ctx, p.raw, func() (*bound, error) {
		state, err := p.s.stateFor(ctx, p.raw)
		if err != nil {
			return nil, err
		}
		return p.bindIn(ctx, state, args)
	})
}

// keptBinding is a binding that later executions may use. It holds no state, which would keep the
// pages of its height in memory.
type keptBinding struct {
	bound
	catalog *catalog.Catalog
	rules   protocol.Rules
}

// keepBinding returns nil if a binding depends on more than keptBinding.on compares.
func keepBinding(b *bound) *keptBinding {
	if info := b.stmt.Common(); info.Restricted != "" || info.Unguarded {
		return nil
	}
	k := &keptBinding{*b, b.state.Catalog(), b.state.TxLimits().Rules}
	k.state = nil
	return k
}

// on returns the binding for a state, or nil if k is nil or outdated.
func (k *keptBinding) on(s *session, state State) *bound {
	if k == nil || k.catalog != state.Catalog() || k.rules != state.TxLimits().Rules ||
		k.role != s.currentRole() || k.pathSetting != s.vars[searchPath] ||
		k.formats != s.vars.Formats() || s.hadCustom && k.stmt.Common().ReadsSettings {
		return nil
	}
	b := k.bound
	b.state = state
	return &b
}

func (p *prepared) bindIn(ctx context.Context, state State, args []value.Datum) (
	_ *bound, err error,
) {
	_, query := p.stmt.(*sql.Select)
	if (query || isWrite(p.stmt) || isTxnControl(p.stmt)) && len(p.Params()) == 0 {
		if b := p.described.on(p.s, state); b != nil {
			return b, nil
		}
	}
	if b := p.bindInlined(state, args); b != nil {
		return b, nil
	}
	var xacts pgcatalog.Transactions
	if p.raw.UsesSystemCatalog() {
		if xacts, err = p.s.lookupXacts(ctx, p.raw.Text, args); err != nil {
			return nil, err
		}
	}
	b, err := p.s.bindOver(state, p.raw, sql.Options{ParamTypes: p.Params(), Args: args}, xacts)
	if err == nil {
		err = p.s.checkRowSecurity(b.stmt)
	}
	if err != nil {
		return nil, err
	}
	if !p.describes(b) {
		return nil, &pgwire.Error{
			SQLState: "0A000", Message: "cached plan must not change result type",
			Hint: "Prepare the statement again: a relation that it reads has changed.",
		}
	}
	return b, nil
}

// PlanBytes implements pgwire.Sized.
func (p *prepared) PlanBytes() int64 { return p.raw.PlanBytes }

// Params implements pgwire.Prepared.
func (p *prepared) Params() []value.Type { return p.stmt.Common().Params }

// ParamsAs implements pgwire.CatalogParams.
func (p *prepared) ParamsAs() []uint32 { return pgcatalog.OidParams(p.raw.Text) }

// Columns implements pgwire.Prepared.
func (p *prepared) Columns() []pgwire.Column {
	if st := queryOf(p.stmt); st != nil {
		if st.Command != "" && st.Columns == nil {
			return nil
		}
		out := fieldColumns(st.Columns)
		for i, c := range p.wireTypes {
			out[i].As, out[i].Row = c.As, c.Row
		}
		return out
	}
	switch st := p.stmt.(type) {
	case *sql.Explain:
		if st.Format == sql.FormatJSON {
			return []pgwire.Column{{Name: "QUERY PLAN", Type: value.JSONText()}}
		}
		return []pgwire.Column{{Name: "QUERY PLAN", Type: value.Of(value.Text)}}
	case *sql.Show:
		if strings.ToLower(st.Name) == erasuresName {
			return erasureColumns
		}
		return showColumns(st)
	}
	if r := sql.Returns(p.stmt); r != nil {
		return fieldColumns(r.Columns)
	}
	return nil
}

func fieldColumns(fields []plan.Field) []pgwire.Column {
	out := make([]pgwire.Column, len(fields))
	for i, f := range fields {
		out[i] = pgwire.Column{Name: f.Name, Type: f.Type}
	}
	return out
}

// Execute implements pgwire.Prepared.
func (p *prepared) Execute(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	tag string, err error,
) {
	defer p.s.trackStatement(p.raw.Text, isData(p.stmt) && firstWord(p.raw) != "DO")(&err)
	tag, err = p.withRestoreRights(ctx, func() (string, error) { return p.run(ctx, args, out) })
	if err != nil && p.mayCommitFirst(ctx, err) {
		if err = p.s.commitAndContinue(ctx); err == nil {
			tag, err = p.run(ctx, args, out)
		}
	}
	if rej := tx.AsReject(err); rej != nil {
		err = cmp.Or(sendNotices(Notices(rej.Notices), out), err)
	}
	if err != nil {
		return "", ClientError(err)
	}
	return tag, ClientError(p.s.resumeRestoredViews(ctx, p.stmt, out))
}

func (p *prepared) run(ctx context.Context, args []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	s := p.s
	if err := s.checkNotAborted(p.raw); err != nil {
		return "", err
	}
	if err := s.checkWritable(p.stmt); err != nil {
		return "", err
	}
	ctx, cancel := s.vars.WithStatementTimeout(ctx)
	defer cancel()
	if endsSeries(p.stmt) {
		if err := s.endSeries(ctx, out); err != nil {
			return "", err
		}
	}
	b, err := p.bindCaughtUp(ctx, args)
	if err == nil {
		err = s.checkUpgraded(b.state, b.stmt, p.raw.Text)
	}
	if err != nil {
		return "", err
	}
	if tag, done, err := p.runInstead(ctx, b, out); done {
		return tag, err
	}
	if s.needsBulkLoad(b.state, b.stmt, insertBytes(p.raw.Text, args)) && s.BeginImplicit(ctx) {
		tag, err := p.run(ctx, args, out)
		return tag, cmp.Or(err, s.EndImplicit(ctx, err != nil))
	}
	if err := s.beginResult(b, out); err != nil {
		return "", err
	}
	mode, err := p.enterMode(ctx, b, args)
	if err != nil {
		return "", err
	}
	if b.otherValues && mode != modeDirect { // another session has changed what the node holds
		p.generic = nil
		return p.run(ctx, args, out)
	}
	defer s.txn.noteCTIDs(b)
	query, _ := b.stmt.(*sql.Select)
	var write writeFunc
	switch mode {
	case modeUtility:
		return s.runUtility(ctx, b, out)
	case modeRead:
		tag, err := s.selectRows(ctx, &Query{Select: query, State: b.state}, out)
		return tag, withXactStatusHint(p.raw.Text, err)
	case modeSessionCall:
		n, err := s.runSessionCall(ctx, &Query{Select: query, State: b.state}, out)
		return fmt.Sprintf("SELECT %d", n), err
	case modeVolatileRead:
		return s.readVolatile(ctx, p, b, args, out)
	case modeLockingRead:
		return p.lockingRead(ctx, b, args, out)
	case modeAppend:
		return s.appendToStream(ctx, b.state, b.stmt.(*sql.Insert), out)
	case modeDirect:
		write = (*session).writeDirect
	case modeOptimistic:
		return p.writeInTxn(ctx, b, args, out)
	case modeImplicitTxn:
		write = (*session).writeImplicitTxn
	}
	return p.write(ctx, write, b, args, out)
}

// enterMode chooses the mode of a statement, and has its reads validated if that mode does not.
func (p *prepared) enterMode(ctx context.Context, b *bound, args []value.Datum) (execMode, error) {
	mode := p.s.chooseMode(b, p.raw.Text)
	if err := p.s.checkOwnRows(ctx, b); err != nil {
		return mode, err
	}
	if err := checkSealedTarget(b.state, b.stmt); err != nil {
		return mode, err
	}
	if err := p.s.checkSealedRead(b, p.raw.Text); err != nil {
		p.s.sealedRead = err // a transaction that only reads needs no validation
		if mode == modeOptimistic {
			mode = modeRead
		}
		return mode, nil
	}
	if mode == modeOptimistic || mode == modeLockingRead || !b.state.TxLimits().Rules.Writable() {
		return mode, nil
	}
	return mode, p.validateReads(ctx, b, args)
}

// runUtility executes a statement in modeUtility.
func (s *session) runUtility(ctx context.Context, b *bound, out pgwire.RowWriter) (string, error) {
	switch st := b.stmt.(type) {
	case *sql.Copy:
		if st.Query != nil {
			tag, err := s.selectRows(ctx, &Query{Select: st.Query, State: b.state}, out)
			return strings.Replace(tag, "SELECT", "COPY", 1), err
		}
	case *sql.Explain:
		return s.explain(ctx, b.state, st, out)
	case *sql.SetConstraints:
		return st.Tag(), out.Notice(&pgwire.Error{
			Severity: "WARNING", SQLState: "25P01",
			Message: "SET CONSTRAINTS can only be used in transaction blocks",
		})
	}
	return s.control(ctx, b.stmt, out)
}

// send submits a write, and records its height so that later statements see it.
func (s *session) send(ctx context.Context, w Write) (*Outcome, error) {
	w.Role, w.Wait = s.role, s.vars.Duration(commitWait)
	if w.SideEffects.Locks == nil {
		w.SideEffects.Locks = s.resources.Steps(false)
	}
	done, err := s.Sender.Send(ctx, w)
	if err != nil {
		return nil, s.resources.ConvertSendError(err)
	}
	s.lastWrite = max(s.lastWrite, done.Height)
	s.recordLastValues(done.LastValues)
	if w.LocalRun == nil {
		s.Sequences.DiscardPassed(done.LastValues)
	}
	return done, nil
}

// newWrite returns the Write for a list of stream rows and statements.
func newWrite(rows []Rows, list []bufferedStatement) Write {
	w := Write{Rows: rows}
	for _, one := range list {
		w.Statements, w.Paths = append(w.Statements, one.Text), append(w.Paths, one.Path)
		numbers := one.LastValues
		if one.Volatile != nil {
			numbers = append(numbers[:len(numbers):len(numbers)], one.Volatile.Inputs()...)
		}
		w.SequenceValues = append(w.SequenceValues, numbers)
	}
	return w
}

// beginResult sends the notices that precede a statement's result. For a query, it also arranges
// the check for erased rows.
func (s *session) beginResult(b *bound, out pgwire.RowWriter) error {
	q := queryOf(b.stmt)
	if err := sendBindNotices(b.stmt, out); err != nil || q == nil {
		return err
	}
	checkOnResume(b.state, q, out)
	if w, ok := out.(pgwire.Holder); ok && w.Holds() && q.Lock != nil && !q.Sets {
		w.OnRelease(s.txn.watchTables(q))
	}
	return s.warnOfDump(b.state, out)
}

// sendBindNotices sends the notices that binding a statement produced.
func sendBindNotices(stmt sql.Statement, out pgwire.RowWriter) error {
	for _, n := range stmt.Common().Notices {
		err := out.Notice(&pgwire.Error{
			Severity: "NOTICE", SQLState: n.SQLState, Message: n.Message, Detail: n.Detail,
			Hint: n.Hint,
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func sendNotices(notices []*pgwire.Error, out pgwire.RowWriter) error {
	for _, n := range notices {
		if err := out.Notice(n); err != nil {
			return err
		}
	}
	return nil
}
