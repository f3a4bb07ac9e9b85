package abcisim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/app"
	"weir/app/tx"
	"weir/client/api"
	"weir/node/migrate"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// usedShapes are select lists of a provider's totals. The last needs the input rows.
var usedShapes = []string{
	"MONTH, customer, SUM, count(*) AS n",
	"MONTH, customer, SUM, count(*) AS n, count(*) + 1 AS more",
	"count(*) AS n, customer, MONTH, SUM",
	"MONTH, customer, SUM, count(*)::numeric AS n",
	"MONTH, customer, SUM, count(*) AS n, max(id) AS newest",
}

func (p *provider) usedSQL(clause string, factor int64, shape int) string {
	const month = "date_trunc('month', at)::date"
	list := strings.NewReplacer("MONTH", month+" AS month",
		"SUM", fmt.Sprintf("%d * sum(%s) AS kwh", factor, p.column)).Replace(usedShapes[shape])
	return fmt.Sprintf("CREATE MATERIALIZED VIEW %s.%[1]s_used%s AS SELECT %s "+
		"FROM %[1]s.%[1]s_usage GROUP BY %[4]s, customer", p.org, clause, list, month)
}

func (p *provider) dailySQL(clause string, factor int64) string {
	return fmt.Sprintf("CREATE MATERIALIZED VIEW %s.%[1]s_daily%s AS SELECT window_start, "+
		"window_end, %d * sum(%s) AS kwh FROM TUMBLE(%[1]s.%[1]s_usage, at, INTERVAL '1 day') "+
		"GROUP BY 1, 2 EMIT ON WINDOW CLOSE", p.org, clause, factor, p.column)
}

// sharedSQL defines a view whose days stay open for one stream while the other lags.
func (m *lifeModel) sharedSQL(clause string, factor int64) string {
	return fmt.Sprintf("CREATE MATERIALIZED VIEW alpha.shared%s AS SELECT window_start, window_end, "+
		"%d * sum(kwh) AS kwh FROM TUMBLE((SELECT at, %s AS kwh FROM alpha.alpha_usage UNION ALL "+
		"SELECT at, %s FROM beta.beta_usage), at, INTERVAL '1 day') GROUP BY 1, 2 EMIT ON WINDOW CLOSE",
		clause, factor, m.providers[0].column, m.providers[1].column)
}

func (c *clearing) dueSQL(clause string, factor int64, shape int) string {
	var parts []string
	for _, p := range c.providers {
		parts = append(parts, fmt.Sprintf("SELECT month, customer, kwh FROM %s.%[1]s_used", p.org))
	}
	return fmt.Sprintf("CREATE MATERIALIZED VIEW clearing.due%s AS SELECT month, customer, "+
		"%d * sum(kwh * eur) AS eur%s FROM (%s) u JOIN clearing.tariff ON customers @> customer "+
		"GROUP BY month, customer", clause, factor,
		[]string{"", ", sum(kwh) AS kwh"}[shape%2], strings.Join(parts, " UNION ALL "))
}

// replaceable returns a random view that the present organisations can replace, and a function
// that defines it.
func (l *life) replaceable() (string, func(clause string, factor int64, shape int) string) {
	if l.clearing != nil && l.oneIn(3) {
		return "due", l.clearing.dueSQL
	}
	p := l.provider()
	if l.clearing != nil && l.oneIn(2) { // its organisation may have gone
		p = drawOne(l.draw, l.clearing.providers...)
	}
	return p.org + "_used", p.usedSQL
}

// replaceView gives a view another factor and other columns, for all months or from one on.
func (l *life) replaceView() {
	name, define := l.replaceable()
	next, clause, shape := factor{"", 1 + l.draw.Int64N(9)}, "", l.draw.IntN(len(usedShapes))
	if l.upgraded() && l.oneIn(3) {
		next.from = monthOf(l.now.AddDate(0, l.draw.IntN(2), 0))
		clause = fmt.Sprintf(" FROM WINDOW month = '%s'", next.from)
	}
	l.planView(name, define(clause, next.value, shape), next, "")
}

// replaceWindows changes the factor of the days to come, so that a link to the view continues.
func (l *life) replaceWindows() {
	if !l.upgraded() {
		return
	}
	p, from := l.provider(), l.now.Truncate(oneDay).AddDate(0, 0, 1+l.draw.IntN(4))
	next := factor{timeText(from.Add(oneDay)), 1 + l.draw.Int64N(9)} // the model has the ends of days
	clause := fmt.Sprintf(" FROM WINDOW window_start = '%s'", timeText(from))
	if l.shared != nil && l.oneIn(2) {
		l.planView("shared", l.sharedSQL(clause, next.value), next, "replaced windows")
		return
	}
	l.planView(p.org+"_daily", p.dailySQL(clause, next.value), next, "replaced windows")
}

// rollBack plans a definition that a view had earlier.
func (l *life) rollBack() {
	for range 4 {
		name, _ := l.replaceable()
		if earlier := l.formulas[name].earlier; len(earlier) > 0 {
			d := earlier[len(earlier)-1]
			l.planView(name, d.sql, factor{"", d.factor}, "rollbacks")
			return
		}
	}
}

func (l *life) planView(name, text string, next factor, kind string) {
	f, before := l.formulas[name], l.def(name)
	schema := l.Snapshot().Catalog.SchemaName(before.Schema)
	folder, old := l.edit(schema, name, text)
	was := earlierView{old, f.last()[len(f.last())-1].value}
	l.migrate(folder, func(script string) {
		if f.next, f.script = []factor{next}, script; next.from != "" {
			l.counts["replacements from a window"]++
			f.next = append(slices.Clone(f.current), next)
		}
		f.earlier = append(f.earlier, was)
		if kind != "" {
			l.counts[kind]++
		}
		after := l.Snapshot().Catalog.Upcoming(l.def(name).ID).Relation // it may have been dropped
		if after.Reshapes(before) {
			l.counts["reshaped views"]++
		}
		if l.Snapshot().KeptFrom(before.Inputs[0]) > 0 {
			l.counts["inherited states"]++
		}
	})
}

func (l *life) replaceProcedure() {
	if fee := l.draw.Int64N(5); l.clearing != nil {
		folder, _ := l.edit("clearing", "pay", fmt.Sprintf(payProcedure, fee))
		l.migrate(folder, func(string) {
			l.counts["replaced procedures"]++
			l.clearing.fee = fee
		})
	}
}

// edit pulls a schema as weir pull does, and replaces the statement that creates one object.
func (l *life) edit(schema, name, text string) (_ *api.Application, replaced string) {
	definitions, err := migrate.Definitions(l.Snapshot(), []string{schema})
	l.must(err)
	org := schema
	if !slices.Contains(l.present, org) {
		org = l.jointMember()
	}
	folder := &api.Application{Role: org}
	for _, o := range definitions.Objects {
		if o.Name == name {
			statements, _, _ := parse.Split(o.SQL)
			replaced = statements[0]
			o.SQL = strings.Replace(o.SQL, replaced, text, 1)
		}
		folder.Files = append(folder.Files, api.SourceFile{Path: o.Name + ".sql", Text: o.SQL})
	}
	return folder, replaced
}

// migrate applies the plan for a folder, unless that admits to losing totals. They must survive any
// other plan.
func (l *life) migrate(folder *api.Application, effect func(script string)) {
	org := folder.Role
	p, err := l.plan(folder)
	if err != nil {
		l.logf("no plan: %v", err)
		l.counts["refused plans"]++
		// FROM WINDOW can only add columns, and the closing view may use one that is to go.
		if !slices.Contains(l.orRevoked("42P16", "42703", "55000"), planState(err)) {
			l.fatalf("no plan: %s %v", planState(err), err)
		}
		return
	}
	var statements []string
	for _, s := range p.Statements {
		l.logf("plan: %s\n\tloses: %s", s.SQL, s.Loses)
		if strings.Contains(s.Loses, "expire") {
			l.counts["plans that would lose totals"]++
			return
		}
		if s.Deferred { // it waits for an earlier replacement
			return
		}
		statements = append(statements, s.SQL)
	}
	if len(statements) == 0 {
		return
	}
	l.counts["plans"]++
	script := strings.Join(statements, ";\n")
	if len(p.Approvals) > 0 {
		l.agree(script, func() { effect(script) })
		return
	}
	keptFrom := func() (sum uint64) {
		for _, p := range l.providers {
			sum += l.Snapshot().KeptFrom(l.def(p.org + "_usage").ID)
		}
		return sum
	}
	before := keptFrom()
	l.submitSQL(org, func(r tx.Result) {
		// Time stands still for a plan, so it cannot foresee that rows expire.
		if r.Rejected == nil || keptFrom() == before {
			l.expect(r.Rejected, "")
			effect(script)
		}
	}, statements...)
	l.block()
}

func (l *life) plan(folder *api.Application) (*api.Plan, error) {
	fork, err := drawOne(l.draw, l.nodes...).app.Fork()
	l.must(err)
	defer fork.Close()
	return migratorFor(fork, folder.Role).Plan(l.t.Context(), folder)
}

// migratorFor returns the Migrator of an organisation that can read everything.
func migratorFor(fork *app.Fork, role string) *migrate.Migrator {
	return &migrate.Migrator{
		Fork: fork, Role: role, Member: true,
		MayRead: func(uint32) error { return nil }, Charge: func(int64) error { return nil },
		Query: func(_ context.Context, s *app.Snapshot, n plan.Node) ([][]value.Datum, func(), error) {
			res, err := s.Query(n)
			if err != nil {
				return nil, nil, err
			}
			return res.Rows, func() {}, nil
		},
	}
}

func planState(err error) string {
	if e, ok := errors.AsType[*api.Error](err); ok {
		return e.SQLState
	}
	if rej := tx.AsReject(err); rej != nil {
		return rej.SQLState
	}
	return ""
}

// changeColumn adds, widens or drops a column of a stream, or renames one that its views read. Once
// a joint view reads the stream, that takes a script which its owner approves too.
func (l *life) changeColumn() {
	p := l.provider()
	def, column, change := l.def(p.org+"_usage"), p.column, "ADD COLUMN note int DEFAULT 7"
	switch has := slices.ContainsFunc(def.Columns, isNote); {
	case !l.upgraded() && has:
		return
	case l.oneIn(3):
		column = map[string]string{"kwh": "energy", "energy": "kwh"}[column]
		change = fmt.Sprintf("RENAME COLUMN %s TO %s", p.column, column)
	case has && !p.audited && l.oneIn(2):
		change = "ALTER COLUMN note TYPE numeric"
	case has:
		change = "DROP COLUMN note"
	}
	text := fmt.Sprintf("ALTER STREAM %s.%s %s", p.org, def.Name, change)
	renames := column != p.column
	effect := func() {
		if l.counts["changed columns"]++; renames {
			p.column, l.formulas[p.org+"_used"].earlier = column, nil // those have the old name
		}
	}
	if l.clearing != nil && slices.Contains(l.clearing.providers, p) {
		l.agree(text, effect, p.org)
	} else if l.expect(l.exec(p.org, text).Rejected, "", "55000") {
		effect()
	}
}

// changeTable rewrites a table under views whose other rows have expired, or renames a label that
// both the table and a stream store.
func (l *life) changeTable() {
	p := l.provider()
	tier, text := p.tier, "ALTER TABLE ORG_wallet ADD COLUMN note int DEFAULT 7"
	switch has := slices.ContainsFunc(l.def(p.org+"_wallet").Columns, isNote); {
	case !l.upgraded():
		return
	case !p.audited && l.oneIn(3):
		tier = map[string]string{"basic": "plain", "plain": "basic"}[tier]
		text = fmt.Sprintf("ALTER TYPE ORG_tier RENAME VALUE '%s' TO '%s'", p.tier, tier)
	case has && !p.audited && l.oneIn(2): // a history keeps its types and labels
		text = "ALTER TABLE ORG_wallet ALTER note TYPE numeric"
	case has:
		text = "ALTER TABLE ORG_wallet DROP note"
	}
	l.submitSQL(p.org, func(r tx.Result) {
		if !l.expect(r.Rejected, "", "55000", "42501") { // joint views can pin the enum
			return
		}
		l.counts["changed tables"]++
		if p.tier = tier; strings.Contains(text, "TYPE") || strings.Contains(text, "DROP note") {
			l.interruptedAt[l.def(p.org+"_wallet").ID] = l.Height()
		}
	}, strings.ReplaceAll(text, "ORG", p.org))
	l.block()
}

func isNote(c catalog.Column) bool { return c.Name == "note" && !c.Dropped() }

// repair does what an owner must do after a suspension has interrupted a backfill or a replacement.
// No totals may get lost by it. Repeating a replacement fails if its window has begun to expire, or
// a column has been renamed since, so those can be skipped.
func (l *life) repair(skipReplacements bool) {
	snap := l.Snapshot()
	for _, r := range snap.Catalog.All() {
		next := cmp.Or(snap.Catalog.ByID(catalog.SuccessorOf(r.ID)), r)
		if st, _ := snap.Status(next.ID); st.State != catalog.Suspended || len(l.agenda) > 0 ||
			skipReplacements && next != r {
			continue
		}
		script := fmt.Sprintf("ALTER MATERIALIZED VIEW %s.%s RESUME",
			snap.Catalog.SchemaName(r.Schema), r.Name)
		if f := l.formulas[r.Name]; next != r && f != nil && f.next != nil && l.oneIn(2) {
			script = f.script
		}
		l.counts["repairs"]++
		switch {
		case r.Owner == "clearing":
			l.agreeNow(script)
		case slices.Contains(l.present, r.Owner):
			l.expect(l.exec(r.Owner, script).Rejected, "", "55000", "42703")
		default:
			continue
		}
		return
	}
}
