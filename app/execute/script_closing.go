package execute

import (
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/members"
	"weir/app/rules"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/internal/sqlquote"
	"weir/internal/txt"
	"weir/ledger/proof"
	"weir/ledger/tree"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

const (
	// DefaultDeadlineDays is for how long after its time a closing waits for failed rows.
	DefaultDeadlineDays = 3
	// MaxDeadlineDays bounds that wait, so that a script is still tried when it ends.
	MaxDeadlineDays = members.RetryDays - 1
	// MaxClosingTraceWork is what a closing spends on finding the periods of failed rows.
	MaxClosingTraceWork = 1 << 17
	// periodTraceWork is the least of that for each period, which pays for planning its query.
	periodTraceWork = 64
)

// closePeriods executes the statements for which a procedure of closing views stands.
func (r *scriptRun) closePeriods(c *sql.Call, settings value.Settings) *tx.Reject {
	m := r.s.Members()
	m.Now = r.s.Began
	args, rej := m.Arguments(c)
	if r.s.PayCalls(); rej != nil {
		return rej
	}
	required := args
	if c.Name == "close_period" {
		required = args[:2]
	}
	if c.Functions || slices.ContainsFunc(required, value.Datum.IsNull) {
		return tx.RejectSQL("22023", "the arguments of "+c.Name+" cannot be NULL, or call "+
			"user-defined functions")
	}
	run, cat := &closingRun{scriptRun: r, in: settings}, r.s.Catalog().Along(c.Path)
	if c.Name == "close_period" {
		return run.closePeriod(cat, args)
	}
	def, rej := joint.CreateClosingView(r.x.Rules, cat, args[0].S, args[1].S, args[2].S)
	if rej != nil {
		return rej
	}
	return run.define(def)
}

// closingRun is one call of a procedure of closing views.
type closingRun struct {
	*scriptRun
	in     value.Settings // those of the call
	target *joint.Closing
	trace  batch.Budget // what is left of MaxClosingTraceWork
	read   int          // the rows that count towards MaxDirectRows
	// large is the view from which a periodCopy takes the rows of the period, or nil.
	large *catalog.Relation
}

func (r *closingRun) executeAll(statements ...string) (rej *tx.Reject) {
	for i := 0; i < len(statements) && rej == nil; i++ {
		rej = r.execute(&sql.Raw{Text: statements[i], Settings: &r.in})
	}
	return rej
}

// define executes create_closing_view. A view takes no policies while it is being replaced, so one
// that exists gets them first.
func (r *closingRun) define(def *joint.Definition) *tx.Reject {
	if !r.x.Rules.Supports(feature.FinalPeriods) {
		return r.executeAll(def.Tables...)
	}
	defer r.s.Unseal()()
	for _, statements := range [][]string{def.Tables, def.Views} {
		if rej := r.executeAll(statements...); rej != nil {
			return rej
		}
		changes, rej := r.s.Members().Joint().PolicyChanges(r.s.Catalog(), def.Name)
		if rej != nil {
			return rej
		}
		for _, next := range changes {
			op := &weirv1.Statement{Sql: "CALL create_closing_view(" + sqlquote.Literal(def.Name.Name) +
				", ...) -- gives it the policies of the source"}
			e, rej := r.checkBound(r.t, op, &sql.Alter{What: "ALTER TABLE", Relation: next}, r.defs)
			if rej != nil {
				return rej
			}
			r.effects = append(r.effects, e)
		}
	}
	return r.executeAll(joint.IndexStatements(r.s.Catalog(), def.Name)...)
}

// closePeriod executes close_period(view, period, empty, deadline).
func (r *closingRun) closePeriod(cat *catalog.Catalog, args []value.Datum) (rej *tx.Reject) {
	var used []uint32 // a trial that cannot close the period yet still depends on them
	if view := cat.Find(args[0].S); view != nil && r.sc.At != 0 {
		used = []uint32{view.ID}
	}
	defer func() { r.last = append(r.last, used...) }()
	if r.target, rej = joint.ClosePeriod(cat, args[0].S); rej != nil {
		return rej
	}
	c, period := r.target, args[1].S
	r.s.Irrevocable = true
	if !r.x.Rules.Supports(feature.FinalPeriods) {
		return r.executeAll(c.LegacyStatements(period)...)
	}
	used, r.named = slices.Concat(used, c.Parts, []uint32{c.Source.ID}), append(r.named, c.Parts...)
	overdue, rej := r.overdue(args[3])
	if rej != nil {
		return rej
	}
	var failed []sysunits.FailedGroup
	if r.trace.Left = MaxClosingTraceWork; c.Final { // an older view cannot record failed rows
		defer r.s.Unseal()()
		if failed, rej = r.failedRows(c.Count(period)); rej != nil {
			return rej
		}
	}
	if r.isCopyingInto(c.Closed) {
		return sysunits.Loading(cat.ByID(c.Closed))
	}
	count, rej := r.count(period, args[2].Bool() || len(failed) > 0)
	switch at := slices.IndexFunc(failed, refused); {
	case rej != nil:
		return rej
	case at >= 0 && !overdue:
		rej = sysunits.Incomplete([]catalog.Failure{failed[at].Failure}, true, cat)
		rej.Detail = "The period is closed without them once the deadline of close_period has passed."
		return rej
	case count == 0 && len(failed) == 0 && !args[2].Bool():
		rej = tx.RejectSQL("55000",
			txt.Sprintf("%q has no rows for the period %q", c.Source.Name, period))
		rej.Hint = "The value must equal one of the column, also in its time zone. To close a period " +
			"without rows, pass empty => true."
		return rej
	case !c.Final:
		defer func(was bool) { r.deferred = was }(r.deferred)
		r.deferred = false // these statements are the closing, and do not follow it
		return r.executeAll(c.LegacyStatements(period)...)
	}
	if rej := r.settle(period); rej != nil {
		return rej
	}
	return r.record(period, count, failed)
}

func refused(f sysunits.FailedGroup) bool { return f.Refused(true) }

// overdue reports whether the closing has waited for as long as its deadline allows.
func (r *closingRun) overdue(deadline value.Datum) (bool, *tx.Reject) {
	wait, since := value.IntervalValue{Days: DefaultDeadlineDays}, r.now
	if !deadline.IsNull() {
		wait = deadline.V
	}
	longest := value.IntervalValue{Days: MaxDeadlineDays}
	if wait.Cmp(value.IntervalValue{}) < 0 || wait.Cmp(longest) > 0 {
		return false, tx.RejectSQL("22023",
			fmt.Sprintf("the deadline of close_period must be from 0 to %d days", MaxDeadlineDays))
	}
	if r.sc.At != 0 {
		since = max(r.sc.At, r.sc.Due)
	}
	micros, _ := wait.Span().Int64()
	return r.now >= since+micros, nil
}

func (r *closingRun) bind(query string) (plan.Node, *tx.Reject) {
	stmt, rej := r.s.BindObserving(sql.WithSettings(query, r.in), nil, func(*catalog.Relation) {})
	if r.unbound = rej != nil; r.unbound {
		return nil, rej
	}
	return stmt.(*sql.Select).Plan, nil
}

func (r *closingRun) query(text string) ([][]value.Datum, *tx.Reject) {
	p, rej := r.bind(text)
	if rej != nil {
		return nil, rej
	}
	defer r.s.PayCalls()
	return r.s.Answer(p)
}

// failedRows returns the failed rows that may affect a query.
func (r *closingRun) failedRows(query string) ([]sysunits.FailedGroup, *tx.Reject) {
	p, rej := r.bind(query)
	if rej != nil {
		return nil, rej
	}
	before := max(r.trace.Left, 0)
	failed := r.s.FailedRowsOf(p, &r.trace)
	r.s.Budget.Charge(before-max(r.trace.Left, 0), 0)
	return failed, nil
}

// settle takes the open adjustments.
func (r *closingRun) settle(period string) *tx.Reject {
	c := r.target
	if slices.Contains(r.closed, c.View) { // the script has just taken them
		return nil
	} else if r.isCopyingInto(c.Settled) {
		return sysunits.Loading(r.s.Catalog().ByID(c.Settled))
	}
	count, rej := r.query(c.CountClosed())
	if rej != nil || count[0][0].I == 0 {
		return rej
	}
	if c.Renewing() {
		r.effects = append(r.effects, noticeEffect{SQLState: "01000", Message: txt.Sprintf(
			"the adjustments stay open until a later closing, because %q is still being replaced",
			r.s.Catalog().ByID(c.Open).Name)})
		return nil
	}
	obstacle, open := r.copyable(c.Open), r.x.Relations[c.Open]
	adjustments, large := c.Adjustments(obstacle == nil), false
	if obstacle == nil && open != nil {
		if _, rej := r.s.Readable(&plan.Scan{Relation: c.Open}); rej != nil {
			return rej
		}
		before := r.read
		r.probe(open.Def, c.Settled, value.Datum{}, true)
		large = r.read > max(before, MaxDirectRows)
	}
	only, all, rej := r.completePeriods(c.PeriodsOf(adjustments, large))
	if rej != nil || !all && only == nil {
		return insteadOfLimit(rej, obstacle)
	}
	var texts, keys []string
	for _, p := range only {
		texts, keys = append(texts, p[0].S), append(keys, keyOf(p[1]))
	}
	if !large {
		return insteadOfLimit(r.executeAll(c.Settle(adjustments, period, texts)), obstacle)
	}
	job := &periodCopy{table: c.Settled, source: open.Def, settles: true, only: keys}
	return r.beginCopy(job, period)
}

// noticeEffect tells something to the signer of the transaction.
type noticeEffect tx.Notice

func (e noticeEffect) apply(b *blockState, _ int) tx.OpResult {
	return tx.OpResult{Height: b.height, Notices: []tx.Notice{tx.Notice(e)}}
}

// completePeriods returns the rows of a query for periods that no failed row affects, or just that
// there is no such row. The adjustments of the others must stay open, because a total that has
// failed looks like one that has gone.
func (r *closingRun) completePeriods(query string) (only [][]value.Datum, all bool, _ *tx.Reject) {
	p, rej := r.bind(r.target.CountAll())
	if rej != nil || !slices.ContainsFunc(r.s.FailedRowsOf(p, &batch.Budget{}), refused) {
		return nil, true, rej
	}
	periods, rej := r.query(query)
	for i := 0; i < len(periods) && rej == nil && r.trace.Take(periodTraceWork); i++ {
		var failed []sysunits.FailedGroup
		failed, rej = r.failedRows(r.target.Count(periods[i][0].S))
		if !slices.ContainsFunc(failed, refused) {
			only = append(only, periods[i])
		}
	}
	return only, false, rej
}

// record copies the rows of a period, and notes what they were computed from and what they lack.
func (r *closingRun) record(period string, rows int64, failed []sysunits.FailedGroup) *tx.Reject {
	c := r.target
	var statements []string
	lacking := uint64(0)
	for _, f := range r.attribute(failed) {
		lacking += f.Rows
		statements = append(statements, c.RecordFailure(period, f))
	}
	found, err := rules.Read([]uint32{c.Source.ID}, r.readCurrent)
	r.s.Budget.Charge(0, 0) // aborts if the budget has run out
	invariant.Check(err == nil, "the definitions behind a period cannot be read: %v", err)
	now := sqlquote.Literal(value.Settings{}.Format(value.NewTimestampTZ(r.now)))
	values := []string{
		now, strconv.FormatInt(rows, 10), strconv.FormatInt(r.height, 10),
		sqlquote.Literal(hex.EncodeToString(found.Hash[:])), r.positions(),
		strconv.FormatUint(lacking, 10),
	}
	if statements = append(statements, c.RecordRules(period, found.Objects)); r.large == nil {
		statements = append(statements, c.Copy(period), c.Record(period, values...))
	}
	rej := r.executeAll(statements...)
	if rej == nil && r.large != nil {
		rej = r.beginCopy(&periodCopy{table: c.Closed, source: r.large}, period, values...)
	}
	if rej == nil {
		r.closed = append(r.closed, c.View)
	}
	return rej
}

// readCurrent is a rules.RangeReader that sees the changes of the block and of the script.
func (r *closingRun) readCurrent(u proof.Unit, lo, hi []byte) (out []proof.Entry, _ error) {
	r.s.Budget.Charge(definitionReadWork, 0)
	if u == units.System(units.KindCatalog) && len(lo) == len(units.CatalogKey(0, 0)) {
		id := binary.BigEndian.Uint32(lo[1:])
		if def := r.s.Catalog().ByID(id); def != nil &&
			slices.Equal(lo, units.CatalogKey(id, catalog.LeafDefinition)) {
			leaf := catalog.AppendDefinition(nil, def)
			r.s.Budget.Charge(int64(len(leaf)/definitionUnitBytes), 0)
			return []proof.Entry{{Key: lo, Value: leaf}}, nil
		}
	}
	r.s.Overlay(u).Scan(lo, hi, func(key, value []byte) bool {
		out = append(out, proof.Entry{Key: slices.Clone(key), Value: slices.Clone(value)})
		return true
	})
	return out, nil
}

// inputsOf returns the streams and tables below a view, or else the relation itself.
func (r *closingRun) inputsOf(def *catalog.Relation) []*catalog.Relation {
	if def.Kind != catalog.View {
		return []*catalog.Relation{def}
	}
	r.s.ChargeCatalog(1)
	return r.s.Catalog().SourcesBelow(def)
}

// positions returns a literal with the positions of the source's inputs. They are null where a
// member may not read all rows of an input.
func (r *closingRun) positions() string {
	cat := r.s.Catalog()
	all := map[string]any{}
	for _, in := range r.inputsOf(r.target.Source) {
		var position map[string]any
		switch {
		case !r.membersRead(in):
		case in.Kind == catalog.Stream:
			position = map[string]any{"end": r.s.Base.Log(units.Log(in.ID)).Next()}
		default:
			rows, ok := r.s.Base.Reader(units.RowsOf(in)).(*tree.Tree)
			if !ok {
				rows = tree.New()
			}
			root := rows.Root()
			position = map[string]any{"root": hex.EncodeToString(root[:]), "changed": r.rowsChanged(in.ID)}
		}
		all[cat.SchemaName(in.Schema)+"."+in.Name] = position
	}
	text, err := json.Marshal(all)
	invariant.Check(err == nil, "positions cannot be encoded: %v", err)
	return sqlquote.Literal(string(text))
}

// membersRead reports whether all who can read a closing view without a grant can read a relation.
func (r *closingRun) membersRead(def *catalog.Relation) bool {
	readers := []string{""} // what belongs to no joint role may have any readers
	if j, _ := auth.LoadJoint(r.auth, r.s.Catalog().ByID(r.target.View).Owner); j != nil {
		readers = j.Members
	}
	check := r.s.Readers(r.s.Catalog())
	return !slices.ContainsFunc(readers, func(org string) bool {
		return check.Check(org, []plan.Reading{{Relation: def.ID}}) != nil
	})
}
