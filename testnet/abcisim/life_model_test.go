package abcisim

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"weir/app/sysunits"
	"weir/stream/catalog"
	"weir/stream/value"
)

// lifeModel is what the application must contain. It is computed from the acknowledged writes and
// the approved scripts, and never from the rows of the network.
type lifeModel struct {
	present   []string // the organisations that can sign; the first is always alpha
	absent    []string // since a recovery
	returning string   // one of those, during the vote on its return
	returned  []string // these have no node
	providers []*provider
	formulas  map[string]*formulas // of the views that get replaced, by name
	shared    sums                 // like daily, for two streams; nil if version 3 began the life
	clearing  *clearing            // nil until the joint role exists
	proposals []*jointScript       // scripts that can still run
	// agreed describes the joint objects after the last block, and ran is set if a script has run
	// since.
	agreed map[uint32]string
	ran    bool
}

// provider is an organisation that meters the usage of customers.
type provider struct {
	org       string
	retention time.Duration
	column    string   // the present name of the column kwh
	audited   bool     // its stream has corrections, and its table a history
	usage     []*usage // all rows; a row's id is its index, and its offset
	nextID    int
	watermark time.Time
	kwh, rows sums   // by month and customer
	daily     sums   // by the end of the day, without rows that came after it had closed
	wallet    sums   // by customer
	seen      sums   // what a statement of a group has read from the view turnover
	versions  sums   // by customer: how often the wallet has been written
	expired   int    // rows, as last observed
	tier      string // the present label in all rows of the wallet
	// grants has the privileges of others on the wallet and its procedure, as in "UPDATE beta". It is
	// nil until that procedure exists.
	grants  map[string]bool
	definer bool // of that procedure
}

// usage is a row of a provider's stream.
type usage struct {
	customer          int
	at, arrived       time.Time
	kwh               *big.Rat
	batch             int // the id of its first row
	retracted, erased bool
}

// count adds a row to the totals, or subtracts it. A day that has closed stays as it is.
func (m *lifeModel) count(p *provider, u *usage, sign int64) {
	key := fmt.Sprint(monthOf(u.at), ",", u.customer)
	p.kwh.add(key, u.kwh, sign)
	p.rows.add(key, ratOf(1), sign)
	end := u.at.Truncate(oneDay).Add(oneDay)
	if end.After(p.watermark) {
		p.daily.add(timeText(end), u.kwh, sign)
	}
	if m.shared != nil && slices.Contains(m.providers[:2], p) && end.After(m.sharedWatermark()) {
		m.shared.add(timeText(end), u.kwh, sign)
	}
}

// sharedWatermark is the lower watermark of the first two providers.
func (m *lifeModel) sharedWatermark() time.Time {
	return slices.MinFunc([]time.Time{m.providers[0].watermark, m.providers[1].watermark},
		time.Time.Compare)
}

// clearing is the joint role, with the rows of its tables.
type clearing struct {
	members   []string
	threshold int
	providers []*provider // that have handed over their totals
	tariff    tariff
	fee       int64
	balances  sums // by organisation
	turnover  *big.Rat
	callers   map[string]bool // of the procedure pay: organisations, and PUBLIC
	accruals  sums            // by the time for which their run was scheduled
	periods   []string        // closed months
	closed    sums            // by month and customer
	settled   sums            // likewise
	// invoices has the periods that were closed with a statement. It is nil while the closing view is
	// one of version 4.
	invoices map[string]*invoice
	// renewing is set while the queries of version 4 are being replaced. Nothing is settled then.
	renewing bool
}

// tariff has one price for the customers below a number, and one for the others.
type tariff struct{ below, low, high int64 }

// formulas has the factors of a view, each of which applies from its month or day on.
type formulas struct {
	current []factor
	next    []factor // of a replacement that has not switched yet
	earlier []earlierView
	script  string // the statements of the last replacement
}

type factor struct {
	from  string // "" for the first
	value int64
}

// earlierView is a former text of a view, with its factor.
type earlierView struct {
	sql    string
	factor int64
}

func newFormulas() *formulas { return &formulas{current: []factor{{"", 1}}} }

func newLifeModel() lifeModel {
	return lifeModel{present: slices.Clone(fourOrgs), formulas: map[string]*formulas{}}
}

// sums maps the columns of a key, separated by commas, to an amount. It omits zeros.
type sums map[string]*big.Rat

func ratOf(n int64) *big.Rat { return big.NewRat(n, 1) }

func (s sums) add(key string, amount *big.Rat, times int64) {
	sum := new(big.Rat).Mul(amount, ratOf(times))
	if s[key] != nil {
		sum.Add(sum, s[key])
	}
	if s[key] = sum; sum.Sign() == 0 {
		delete(s, key)
	}
}

// addAll adds other sums, each with the key and the factor that f returns for its month and
// customer.
func (s sums) addAll(other sums, f func(month, customer string) (string, int64)) sums {
	for key, amount := range other {
		month, customer, _ := strings.Cut(key, ",")
		key, times := f(month, customer)
		s.add(key, amount, times)
	}
	return s
}

func (s sums) lines() (out []string) {
	for _, key := range slices.Sorted(maps.Keys(s)) {
		out = append(out, key+": "+s[key].FloatString(3))
	}
	return out
}

func (s sums) equal(other sums) bool {
	return maps.EqualFunc(s, other, func(a, b *big.Rat) bool { return a.Cmp(b) == 0 })
}

func (f *formulas) at(period string) (value int64) {
	for _, x := range f.current {
		if period >= x.from {
			value = x.value
		}
	}
	return value
}

// last returns the factors that the view has once it has switched.
func (f *formulas) last() []factor {
	if f.next != nil {
		return f.next
	}
	return f.current
}

func (m *lifeModel) used(p *provider) sums {
	return sums{}.addAll(p.kwh, func(month, customer string) (string, int64) {
		return month + "," + customer, m.formulas[p.org+"_used"].at(month)
	})
}

func (m *lifeModel) closedDays(view string, days sums, watermark time.Time) sums {
	return sums{}.addAll(days, func(end, _ string) (string, int64) {
		if end > timeText(watermark) {
			return end, 0
		}
		return end, m.formulas[view].at(end)
	})
}

func (m *lifeModel) due() sums {
	due, t := sums{}, m.clearing.tariff
	for _, p := range m.clearing.providers {
		due.addAll(m.used(p), func(month, customer string) (string, int64) {
			price := t.high
			if customer < fmt.Sprint(t.below) { // both have one digit
				price = t.low
			}
			return month + "," + customer, price * m.formulas["due"].at(month)
		})
	}
	return due
}

// adjustments returns what is neither closed nor settled of the closed months.
func (m *lifeModel) adjustments() sums {
	c, negated := m.clearing, inMonths(nil, 0, -1)
	return sums{}.addAll(m.due(), inMonths(c.periods, 1, 0)).addAll(c.closed, negated).
		addAll(c.settled, negated)
}

// byCustomer is an argument of addAll that sums over all months.
func byCustomer(times int64) func(_, customer string) (string, int64) {
	return func(_, customer string) (string, int64) { return customer, times }
}

// unchanged is an argument of addAll for sums whose key has one column.
func unchanged(key, _ string) (string, int64) { return key, 1 }

// inMonths is an argument of addAll with one factor for the given months, and one for the others.
func inMonths(months []string, in, out int64) func(month, customer string) (string, int64) {
	return func(month, customer string) (string, int64) {
		if slices.Contains(months, month) {
			return month + "," + customer, in
		}
		return month + "," + customer, out
	}
}

// check compares the state after a block with the model, wherever a client could read it.
func (l *life) check() {
	snap := l.Snapshot()
	l.observe()
	l.switchFormulas() // a scheduled script can read a view that has just switched, or replace it
	l.checkProposals()
	l.checkJointObjects()
	l.checkLinks()
	if snap.Catalog != l.compared {
		l.must(checkNames(snap))
		l.must(checkStored(snap))
		l.compared = snap.Catalog
	}
	for _, p := range l.providers {
		l.checkStream(p)
	}
	for _, t := range l.totals() {
		if def := l.def(t.name); l.readable(def) {
			l.counts["comparisons of totals"]++
			l.compare(t.name+" ("+t.columns+")", l.sumsOf(def, l.Height(), t.columns), t.want)
		}
	}
}

// total is what some columns of a relation must add up to. The last one has the amounts.
type total struct {
	name, columns string
	want          sums
}

func (m *lifeModel) totals() (all []total) {
	add := func(name, columns string, want sums) { all = append(all, total{name, columns, want}) }
	for _, p := range m.providers {
		add(p.org+"_used", "month customer kwh", m.used(p))
		add(p.org+"_used", "month customer n", p.rows)
		add(p.org+"_gap", "customer kwh",
			sums{}.addAll(m.used(m.providers[0]), byCustomer(1)).addAll(p.kwh, byCustomer(-1)).
				addAll(p.wallet, unchanged))
		if p.audited {
			add(p.org+"_writes", "customer n", p.versions)
		}
		add(p.org+"_daily", "window_end kwh", m.closedDays(p.org+"_daily", p.daily, p.watermark))
		add(p.org+"_wallet", "customer eur", p.wallet)
		add(p.org+"_wallet", "customer seen", p.seen)
		add(p.org+"_wallet", "tier customer", // the sum of their numbers
			sums{p.tier: ratOf(lifeCustomers * (lifeCustomers - 1) / 2)})
	}
	if m.shared != nil {
		add("shared", "window_end kwh", m.closedDays("shared", m.shared, m.sharedWatermark()))
	}
	c := m.clearing
	if c == nil {
		return all
	}
	due, turnover := m.due(), sums{}
	add("due", "month customer eur", due)
	add("total", "customer eur", sums{}.addAll(due, byCustomer(1)))
	add("bills_closed", "month customer eur", c.closed)
	add("bills", "month customer eur", maps.Clone(c.closed).addAll(due, inMonths(c.periods, 0, 1)))
	add("bills_adjustments", "month customer eur", m.adjustments())
	if c.invoices != nil {
		add("bills_settled", "month customer eur", c.settled)
	}
	add("accounts", "org balance", c.balances)
	add("accruals", "at eur", c.accruals)
	turnover.add("", c.turnover, 1)
	add("turnover", "eur", turnover)
	return all
}

// switchFormulas lets the new factors of a view apply once it has no replacement in progress.
func (l *life) switchFormulas() {
	switched := func(name string) bool {
		return l.Snapshot().Catalog.ByID(catalog.SuccessorOf(l.def(name).ID)) == nil
	}
	for name, f := range l.formulas {
		if f.next != nil && switched(name) {
			f.current, f.next = f.next, nil
		}
	}
	if c := l.clearing; c != nil && c.renewing {
		c.renewing = !switched("bills_adjustments")
	}
}

// def returns a relation of the application, whose names are unique across schemas.
func (l *life) def(name string) *catalog.Relation {
	for _, r := range l.Snapshot().Catalog.All() {
		if r.Name == name {
			return r
		}
	}
	l.fatalf("%s has gone", name)
	return nil
}

// observe records the rows of the application's relations.
func (l *life) observe() {
	snap, all := l.Snapshot(), map[uint32]*seenRelation{}
	for _, def := range snap.Catalog.All() {
		if def.System() || def.Of != 0 {
			continue
		}
		rows, err := contents(snap, def)
		l.must(err)
		st, _ := snap.Status(def.ID)
		if st.State == catalog.Suspended {
			l.interruptedAt[def.ID] = l.Height()
		} else if st.Reason == sysunits.ReasonHandover {
			l.counts["handovers"]++
		}
		r := &seenRelation{def: def, live: st.State == catalog.Live}
		for _, row := range rows {
			r.rows = append(r.rows, row.Vals)
		}
		all[def.ID] = r
	}
	l.observed.heights = append(l.observed.heights, all)
}

// seen returns what a relation had at a height.
func (l *life) seen(def *catalog.Relation, height int64) *seenRelation {
	return l.observed.heights[height-1][def.ID]
}

func (l *life) readable(def *catalog.Relation) bool {
	return l.Snapshot().Readable(scanOf(def)) == nil
}

// texts returns the named columns of each row, or false if one of them does not exist.
func (r *seenRelation) texts(names ...string) (out [][]string, ok bool) {
	out, columns := make([][]string, len(r.rows)), r.def.RowSpace()
	for _, name := range names {
		at := slices.IndexFunc(columns, func(c catalog.Column) bool { return c.Name == name })
		if at < 0 {
			return nil, false
		}
		for i, row := range r.rows {
			out[i] = append(out[i], textOf(row[at]))
		}
	}
	return out, true
}

func textOf(d value.Datum) string {
	if d.IsNull() {
		return "NULL"
	}
	return string(value.AppendText(nil, d))
}

// sumsOf returns the amounts of a relation at a height. They are in the last of the columns.
func (l *life) sumsOf(def *catalog.Relation, height int64, columns string) sums {
	rows, ok := l.seen(def, height).texts(strings.Fields(columns)...)
	if !ok {
		l.fatalf("%s lacks one of the columns %s", def.Name, columns)
	}
	return l.addUp(def.Name, rows)
}

func (l *life) addUp(what string, rows [][]string) sums {
	out := sums{}
	for _, row := range rows {
		last := len(row) - 1
		amount, ok := new(big.Rat).SetString(row[last])
		if !ok {
			l.fatalf("%s has the row %q", what, row)
		}
		out.add(strings.Join(row[:last], ","), amount, 1)
	}
	return out
}

func (l *life) compare(what string, got, want sums) {
	if !got.equal(want) {
		l.fatalf("%s differs from the model: %s", what, difference(got.lines(), want.lines()))
	}
}

// checkStream checks that a stream has each acknowledged row once and in order, except for erased
// rows and the oldest, and that those are older than its retention.
func (l *life) checkStream(p *provider) {
	ids, _ := l.seen(l.def(p.org+"_usage"), l.Height()).texts("id")
	id := len(p.usage) - 1
	for ; id >= p.expired && (len(ids) > 0 || p.usage[id].erased); id-- {
		if p.usage[id].erased {
			continue
		}
		if got := ids[len(ids)-1][0]; got != fmt.Sprint(id) {
			l.fatalf("the stream of %s has the row %s in place of %d", p.org, got, id)
		}
		ids = ids[:len(ids)-1]
	}
	if len(ids) > 0 {
		l.fatalf("the stream of %s has %d rows too many", p.org, len(ids))
	}
	if id < p.expired {
		return
	}
	l.counts["expiries"]++
	if p.expired = id + 1; l.now.Sub(p.usage[id].arrived) < p.retention {
		l.fatalf("row %d of %s has expired early", id, p.org)
	}
}

// unsettled names something that is still to catch up, or returns "".
func (l *life) unsettled() string {
	for _, r := range l.Snapshot().Catalog.All() {
		next, replaced := l.Snapshot().Status(catalog.SuccessorOf(r.ID))
		if r.Kind == catalog.View && (!l.readable(r) || replaced && next.State == catalog.Backfilling) {
			return r.Name
		}
	}
	return l.laggingLink()
}

func timeText(t time.Time) string { return t.Format(time.DateTime) + "+00" }

func monthOf(t time.Time) string { return t.Format("2006-01") + "-01" }
