package private

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

const oneDay = 24 * time.Hour

var founders = allOrgs[:3]

// billing is the model of the simulation's application. It follows the results of transactions, and
// takes nothing else from the database but when a closing or a replacement has happened.
type billing struct {
	usage        map[string][]usage // by organisation and offset
	tariff       map[string]int64
	factor, next int64              // of the view due, and of its replacement or 0
	open         time.Time          // the next day to be closed
	closed       map[string]amounts // by day
	settled      map[string]amounts // by the day with which they were settled

	proposals int
	agreeing  bool                         // a script is on its way
	votes     map[string]func(*peer)       // that are due, by organisation
	effects   map[[32]byte]func(tx.Result) // of the transactions that no block has had yet
}

type usage struct {
	day     string
	kwh     int64 // 0 once it is erased
	erasing bool
}

// amounts maps a day and an organisation to an amount, and omits zeros.
type amounts map[[2]string]int64

func (a amounts) add(other amounts, times int64) amounts {
	for key, n := range other {
		if a[key] += times * n; a[key] == 0 {
			delete(a, key)
		}
	}
	return a
}

func sumOf(days map[string]amounts) amounts {
	sum := amounts{}
	for _, a := range days {
		sum.add(a, 1)
	}
	return sum
}

func dayOf(t time.Time) string { return t.UTC().Format(time.DateOnly) }

// due returns the amounts of the days that a function selects.
func (b *billing) due(selected func(day string) bool) amounts {
	due := amounts{}
	for org, rows := range b.usage {
		for _, u := range rows {
			if selected(u.day) {
				due.add(amounts{{u.day, org}: u.kwh}, b.tariff[org]*b.factor)
			}
		}
	}
	return due
}

func (b *billing) isClosed(day string) bool { return b.closed[day] != nil }

func (b *billing) adjustments() amounts {
	return b.due(b.isClosed).add(sumOf(b.closed), -1).add(sumOf(b.settled), -1)
}

// dueView has FROM RETAINED, because a stream with erasures is incomplete.
const dueView = `MATERIALIZED VIEW due FROM RETAINED AS
	SELECT day, org, %d * sum(kwh * eur) AS eur FROM (
	SELECT 'alpha' AS org, day, kwh FROM alpha.usage UNION ALL SELECT 'beta', day, kwh FROM beta.usage
	UNION ALL SELECT 'gamma', day, kwh FROM gamma.usage) u JOIN tariff USING (org) GROUP BY 1, 2`

func usageSQL(org string, u usage) string {
	return fmt.Sprintf("DO $$BEGIN INSERT INTO %s.usage VALUES ('%s', %d); END$$", org, u.day, u.kwh)
}

// install creates a joint role that bills the usage of the founders, and closes each day.
func (s *simulation) install(alpha, beta, gamma *peer) {
	all := []*peer{alpha, beta, gamma}
	s.billing = billing{
		usage: map[string][]usage{}, tariff: map[string]int64{"alpha": 2, "beta": 3, "gamma": 5},
		factor: 1, open: s.now.Truncate(oneDay), closed: map[string]amounts{},
		settled: map[string]amounts{}, proposals: 3, votes: map[string]func(*peer){},
		effects: map[[32]byte]func(tx.Result){},
	}
	for _, p := range all {
		s.usage[p.org] = []usage{{day: dayOf(s.now), kwh: 7}}
		p.send("CREATE STREAM " + p.org + ".usage (day date, kwh bigint)")
		p.send(usageSQL(p.org, s.usage[p.org][0]))
	}
	s.settle(all...)
	alpha.must(`CALL propose($$CREATE ROLE clearing JOINT (alpha, beta, gamma) WITH (approvals = 2);
		GRANT SELECT ON alpha.usage, beta.usage, gamma.usage TO clearing;
		CREATE TABLE tariff (org text PRIMARY KEY, eur bigint);
		INSERT INTO tariff VALUES ('alpha', 2), ('beta', 3), ('gamma', 5);
		CREATE `+fmt.Sprintf(dueView, 1)+`;
		CALL create_closing_view('bills', source => 'due', period => 'day')$$)`, all...)
	gamma.send("CALL vote(2, true)")
	beta.must("CALL vote(2, true)", all...)
	alpha.must(fmt.Sprintf(`CALL propose($$CALL repeat_every('1 day');
		CALL close_period('bills', now()::date - 1, empty => true)$$, role => 'clearing', at => '%s')`,
		dayOf(s.open.Add(oneDay))), all...)
	beta.must("CALL vote(3, true)", all...)
	s.executed = s.follow
}

// submit sends a statement, which gamma may replay. effect gets its first result.
func (s *simulation) submit(p *peer, text string, effect func(tx.Result)) {
	raw := p.statement(p.org, p.org, text)
	e := p.seal(kindTransaction, raw)
	s.effects[sha256.Sum256(raw)], s.seen = effect, append(s.seen, e)
	s.append(e)
}

// apply is submit for a statement that must succeed.
func (s *simulation) apply(p *peer, kind, text string, effect func()) {
	s.submit(p, text, func(r tx.Result) {
		if r.Rejected != nil {
			s.t.Fatalf("%s: %v", text, r.Rejected)
		}
		s.counts[kind]++
		effect()
	})
}

// operate lets a founder report usage, erase some, or propose a change of the rules.
func (s *simulation) operate(p *peer) {
	rows, n := s.usage[p.org], 1+s.r.Int64N(9)
	if rows == nil {
		return
	}
	switch choice := s.r.IntN(60); {
	case choice < 10:
		u := usage{day: dayOf(s.now.Add(-time.Duration(s.r.IntN(3)) * oneDay)), kwh: n}
		s.apply(p, "usage", usageSQL(p.org, u), func() { s.usage[p.org] = append(s.usage[p.org], u) })
	case choice == 10:
		if at := s.r.IntN(len(rows)); !rows[at].erasing {
			rows[at].erasing = true
			s.apply(p, "erasures", fmt.Sprintf("ERASE FROM %s.usage WHERE weir_offset = %d", p.org, at),
				func() { s.usage[p.org][at].kwh = 0 })
		}
	case choice == 11:
		org := founders[s.r.IntN(len(founders))]
		s.agree(p, "changed tariffs", fmt.Sprintf("UPDATE tariff SET eur = %d WHERE org = '%s'", n, org),
			func() { s.tariff[org] = n })
	case choice == 12 && s.next == 0:
		s.agree(p, "replacements", "CREATE OR REPLACE "+fmt.Sprintf(dueView, n), func() { s.next = n })
	case choice < 40:
		s.attend(p)
	}
}

// attend casts the vote that is due, or proposes to rebuild a view that an erasure has suspended.
func (s *simulation) attend(p *peer) {
	if vote := s.votes[p.org]; vote != nil {
		delete(s.votes, p.org)
		vote(p)
	}
	snap := p.app.Snapshot()
	for _, name := range []string{"due", "bills", "bills_adjustments"} {
		view := snap.Catalog.Find("clearing." + name)
		if st, _ := snap.Status(view.ID); st.State == catalog.Suspended {
			s.agree(p, "rebuilds", "ALTER MATERIALIZED VIEW "+name+" RESUME FROM RETAINED", func() {})
		}
	}
}

// agree proposes a script for the other honest founder to approve. Either step can be refused,
// because a view is suspended or being replaced.
func (s *simulation) agree(p *peer, kind, script string, effect func()) {
	if s.agreeing {
		return
	}
	passes := func(r tx.Result) bool {
		if r.Rejected != nil && r.Rejected.SQLState != "55000" {
			s.t.Fatalf("%s: %v", script, r.Rejected)
		}
		return r.Rejected == nil
	}
	vote := func(voter *peer) {
		s.submit(voter, fmt.Sprintf("CALL vote(%d, true)", s.proposals), func(r tx.Result) {
			if s.agreeing = false; passes(r) {
				s.counts[kind]++
				effect()
			}
		})
	}
	s.agreeing = true
	s.submit(p, "CALL propose($$"+script+"$$, role => 'clearing')", func(r tx.Result) {
		if s.agreeing = passes(r); s.agreeing {
			s.proposals++
			s.votes[map[string]string{"alpha": "beta", "beta": "alpha"}[p.org]] = vote
		}
	})
}

// follow applies a block to the model when the first node has executed it, and compares all totals
// that can be read. The other nodes must then have the same app hash.
func (s *simulation) follow(snap *app.Snapshot, c *app.Committed) {
	for _, r := range c.Txs {
		if effect := s.effects[r.Hash]; effect != nil {
			delete(s.effects, r.Hash)
			effect(r)
		}
	}
	if len(rowsOf(snap, "SELECT day FROM clearing.bills_periods")) > len(s.closed) {
		day := dayOf(s.open)
		if s.open = s.open.Add(oneDay); s.open.UnixMicro() > c.TimeMicros {
			s.t.Fatalf("block %d has closed %s before its end", c.Height, day)
		}
		s.counts["closings"]++
		approved := s.billing // a closing does not wait for the view to switch
		approved.factor = cmp.Or(s.next, s.factor)
		s.settled[day] = approved.adjustments()
		s.closed[day] = approved.due(func(d string) bool { return d == day })
	}
	if due := snap.Catalog.Find("clearing.due"); s.next != 0 &&
		snap.Catalog.ByID(catalog.SuccessorOf(due.ID)) == nil {
		s.factor, s.next = s.next, 0
	}
	for name, want := range s.totals() {
		if rows := rowsOf(snap, "SELECT day, org, eur FROM clearing."+name); rows != nil {
			s.compare(fmt.Sprintf("%s in block %d", name, c.Height), rows, want)
		}
	}
}

func (b *billing) totals() map[string]amounts {
	return map[string]amounts{
		"due":          b.due(func(string) bool { return true }),
		"bills":        b.due(func(day string) bool { return !b.isClosed(day) }).add(sumOf(b.closed), 1),
		"bills_closed": sumOf(b.closed), "bills_settled": sumOf(b.settled),
		"bills_adjustments": b.adjustments(),
	}
}

func bind(snap *app.Snapshot, text string) *sql.Select {
	raw := must(sql.Parse(text))[0]
	return must(sql.Bind(raw, snap.Catalog, sql.Options{Role: "alpha"})).(*sql.Select)
}

// rowsOf returns the result of a query, or nil if a client could not read it.
func rowsOf(snap *app.Snapshot, text string) [][]*string {
	query, out := bind(snap, text), [][]*string{}
	if snap.Readable(query.Plan) != nil {
		return nil
	}
	res := must(snap.Query(query.Plan))
	for _, row := range res.Rows {
		var texts []*string
		for _, c := range res.Visible {
			texts = append(texts, new(string(value.AppendText(nil, row[c]))))
		}
		out = append(out, texts)
	}
	return out
}

// compare checks rows of a day, an organisation and an amount.
func (s *simulation) compare(what string, rows [][]*string, want amounts) {
	got := amounts{}
	for _, row := range rows {
		got.add(amounts{{*row[0], *row[1]}: must(strconv.ParseInt(*row[2], 10, 64))}, 1)
	}
	if !maps.Equal(got, want) {
		s.t.Fatalf("%s has %v, and the model %v", what, got, want)
	}
}

// awaitBilling requires the views to become readable, and all days that have ended to be closed.
func (s *simulation) awaitBilling() {
	alpha := s.honest[0]
	unreadable := func(name string) bool {
		return rowsOf(alpha.app.Snapshot(), "TABLE clearing."+name) == nil
	}
	for i := 0; s.open.Add(oneDay).Before(s.now) || s.next != 0 || s.agreeing ||
		slices.ContainsFunc([]string{"bills", "bills_adjustments"}, unreadable); i++ {
		if i == 50 {
			s.t.Fatalf("at %v, %s is still open, or a view has not caught up", s.now, dayOf(s.open))
		}
		s.attend(alpha)
		s.attend(s.honest[1])
		s.tick(time.Hour)
	}
	if len(s.effects) > 0 {
		s.t.Fatalf("%d transactions have got lost", len(s.effects))
	}
}
