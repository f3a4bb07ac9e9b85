package abcisim

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

const lifeCustomers = 4

const walletHistory = `WITH (history = true, history_retention = '3 days');
	CREATE MATERIALIZED VIEW ORG_writes AS
		SELECT customer, count(*) AS n FROM ORG_wallet_history GROUP BY 1`

// install creates the objects of three providers. The fourth organisation only votes and pays.
// ORG_gap depends on expiring rows, a table, and a view that another organisation replaces.
func (l *life) install() {
	for _, org := range fourOrgs[:3] {
		p := &provider{
			org: org, column: "kwh", retention: time.Duration(1+l.draw.IntN(9)) * oneDay,
			kwh: sums{}, rows: sums{}, daily: sums{}, wallet: sums{}, seen: sums{},
			versions: sums{}, tier: "basic", audited: l.oneIn(2),
		}
		for customer := range lifeCustomers {
			p.versions.add(fmt.Sprint(customer), ratOf(1), 1)
		}
		l.mustExec(org, strings.Split(strings.ReplaceAll(fmt.Sprintf(`
			CREATE TYPE ORG_tier AS ENUM ('basic');
			CREATE STREAM ORG_usage (id bigint, customer int, at timestamptz, kwh numeric,
				tier ORG_tier DEFAULT 'basic', WATERMARK FOR at AS at GLOBAL)
				WITH (retention = '%d hours', corrections = %t);
			%s;
			%s;
			CREATE TABLE ORG_wallet (customer int PRIMARY KEY, eur numeric CHECK (eur >= 0),
				seen numeric, tier ORG_tier DEFAULT 'basic') %s;
			CREATE MATERIALIZED VIEW ORG_gap AS SELECT customer, sum(kwh) AS kwh FROM (
				SELECT customer, kwh FROM alpha.alpha_used
				UNION ALL SELECT customer, -kwh FROM ORG_usage
				UNION ALL SELECT customer, eur FROM ORG_wallet) u GROUP BY 1;
			GRANT SELECT ON ORG_usage, ORG_used, ORG_daily, ORG_wallet TO PUBLIC;
			INSERT INTO ORG_wallet SELECT i, 0, 0 FROM generate_series(0, %d) i`,
			p.retention/time.Hour, p.audited, p.usedSQL("", 1, 0), p.dailySQL("", 1),
			map[bool]string{true: walletHistory}[p.audited], lifeCustomers-1),
			"ORG", org), ";")...)
		l.mustExec(org,
			fmt.Sprintf("CALL add_key('%s', '%x', '*')", org, publicKey(OrgKey(org+" meter"))))
		l.providers = append(l.providers, p)
		l.formulas[org+"_used"], l.formulas[org+"_daily"] = newFormulas(), newFormulas()
	}
	if l.upgraded() {
		l.mustExec("alpha", l.sharedSQL("", 1))
		l.shared, l.formulas["shared"] = sums{}, newFormulas()
	}
}

// provider returns a random provider that can sign.
func (l *life) provider() *provider {
	for {
		if p := drawOne(l.draw, l.providers...); slices.Contains(l.present, p.org) {
			return p
		}
	}
}

// amount returns a number with three decimals. Some have more than the 38 digits of version 3.
func (l *life) amount() *big.Rat {
	amount := big.NewRat(1+l.draw.Int64N(99_999), 1000)
	if l.upgraded() && l.oneIn(25) {
		l.counts["wide numerics"]++
		wide, _ := new(big.Rat).SetString("1e45")
		amount.Add(amount, wide)
	}
	return amount
}

func (l *life) submitSQL(org string, done func(tx.Result), statements ...string) {
	l.SignAs(org)
	l.submit(l.Sign(statementOps(statements), nil), strings.Join(statements, "; "), done)
}

// keepLast lets resend choose the transaction that was submitted last, once it has a result.
func (l *life) keepLast() {
	s := &l.queue[len(l.queue)-1]
	done, kept := s.done, *s
	s.done = func(r tx.Result) {
		if done(r); r.Rejected == nil {
			l.sent = append(l.sent, kept)
		}
	}
}

// appendUsage sends a batch. Some are so late that their day, or even their month, is closed.
func (l *life) appendUsage() {
	p, at := l.provider(), l.now
	if l.oneIn(6) {
		at = at.Add(-time.Duration(l.draw.IntN(40*24)) * time.Hour)
	}
	var values []string
	var rows []*usage
	for i := range 1 + l.draw.IntN(4) {
		u := &usage{customer: l.draw.IntN(lifeCustomers), at: at, kwh: l.amount(), batch: p.nextID - i}
		rows, values = append(rows, u), append(values,
			fmt.Sprintf("(%d, %d, '%s', %s)", p.nextID, u.customer, timeText(at), u.kwh.FloatString(3)))
		p.nextID++
	}
	text := fmt.Sprintf("INSERT INTO %s_usage (id, customer, at, %s) VALUES %s", p.org, p.column,
		strings.Join(values, ", "))
	raws, err := sql.Parse(text)
	l.must(err)
	l.SignAs(p.org + "/" + p.org + " meter")
	op, payload, err := l.operation(raws[0])
	l.must(err)
	producer := l.actor
	sign := func() []byte {
		l.actor = producer
		return l.Sign([]*weirv1.Operation{op}, payload)
	}
	l.submit(sign(), text, func(r tx.Result) {
		l.expect(r.Rejected, "")
		for _, u := range rows {
			u.arrived, p.usage = l.now, append(p.usage, u)
			l.count(p, u, 1)
		}
		if at.After(p.watermark) {
			p.watermark = at
		}
		l.counts["batches"]++
		l.counts["late batches"] += int(min(1, r.Ops[0].Late))
	})
	l.queue[len(l.queue)-1].signAgain = sign
	l.keepLast()
}

// recent returns the id of one of a provider's last rows, which may have expired, or -1.
func (l *life) recent(p *provider) int { return max(-1, len(p.usage)-1-l.draw.IntN(12)) }

// retract corrects a stream. A row that has expired or gone can no longer be found.
func (l *life) retract() {
	p := l.provider()
	id := l.recent(p)
	if !p.audited || id < 0 {
		return
	}
	l.submitSQL(p.org, func(r tx.Result) {
		l.expect(r.Rejected, "")
		switch u, found := p.usage[id], r.Ops[0].Rows > 0; {
		case found && (u.retracted || u.erased || id < p.expired):
			l.fatalf("row %d of %s has been retracted although it had gone", id, p.org)
		case found:
			l.counts["corrections"]++
			u.retracted = true
			l.count(p, u, -1)
		case !u.retracted && !u.erased && id >= p.expired && l.now.Sub(u.arrived) < p.retention:
			l.fatalf("row %d of %s cannot be retracted", id, p.org)
		}
	}, fmt.Sprintf("DELETE FROM %s_usage WHERE id = %d", p.org, id))
	l.keepLast()
}

// erase removes a batch that all views have read, so that their totals must keep it. Those that
// show customers are suspended, since rows have expired, and their owners resume them.
func (l *life) erase() {
	l.block()
	p := l.provider()
	id := l.recent(p)
	if id < p.expired || p.usage[id].erased || l.unsettled() != "" ||
		len(l.Snapshot().Catalog.Successors()) > 0 {
		return
	}
	if !l.Snapshot().Rules().Has(legacy.ViewsKeepErasedRows) {
		if l.Snapshot().KeptFrom(l.def(p.org+"_usage").ID) == 0 || len(l.agenda)+len(l.absent) > 0 {
			return
		}
		defer l.resumeAll()
	}
	first := p.usage[id].batch
	for id+1 < len(p.usage) && p.usage[id+1].batch == first {
		id++
	}
	l.submitSQL(p.org, func(r tx.Result) {
		l.expect(r.Rejected, "")
		l.counts["erasures"]++
		for _, u := range p.usage[first : id+1] {
			u.erased = true
		}
	}, fmt.Sprintf("ERASE FROM %s_usage WHERE weir_offset BETWEEN %d AND %d", p.org, first, id))
	l.block()
	snap, stream := l.Snapshot(), l.def(p.org+"_usage").ID
	for _, v := range snap.Catalog.Dependents(stream) {
		if sysunits.Shows(snap.Catalog, snap.Status, v, stream) { // its earlier heights are gone
			l.interruptedAt[v.ID] = l.Height()
		}
	}
}

func (l *life) resumeAll() {
	for i := 0; l.unsettled() != "" && i < 30; i++ {
		l.repair(true)
		l.relay()
		l.block()
	}
}

// checkedWrite is a statement that is not idempotent. done checks its result, and updates the
// model.
type checkedWrite struct {
	sql  string
	done func(*tx.Reject)
}

func (l *life) send(org string, w checkedWrite) {
	l.submitSQL(org, func(r tx.Result) { w.done(r.Rejected) }, w.sql)
	l.keepLast()
}

func (l *life) update() {
	p := l.provider()
	l.send(p.org, l.walletWrite(p, false))
}

func (l *life) pay() {
	if org := drawOne(l.draw, l.present...); l.clearing != nil {
		l.send(org, l.payment(org))
	}
}

// walletWrite changes a balance, by a statement or a call. It must fail exactly if the balance
// would become negative.
func (l *life) walletWrite(p *provider, called bool) checkedWrite {
	customer, eur, sign := fmt.Sprint(l.draw.IntN(lifeCustomers)), l.amount(), drawOne(l.draw, -1, 1)
	text := "UPDATE %s.%[1]s_wallet SET eur = eur + %d * %s WHERE customer = %s"
	switch {
	case called:
		text = "CALL %s.%[1]s_credit(%[4]s, %[2]d, %[3]s)"
	case sign > 0 && l.oneIn(3):
		text = "INSERT INTO %s.%[1]s_wallet AS w (customer, eur) VALUES (%[4]s, %[2]d * %[3]s) " +
			"ON CONFLICT (customer) DO UPDATE SET eur = w.eur + excluded.eur"
	}
	return checkedWrite{
		fmt.Sprintf(text, p.org, sign, eur.FloatString(3), customer),
		func(rej *tx.Reject) {
			if has := p.wallet[customer]; sign < 0 && (has == nil || has.Cmp(eur) < 0) {
				l.expect(rej, "23514")
				return
			}
			l.expect(rej, "")
			l.counts["updates"]++
			p.wallet.add(customer, eur, int64(sign))
			p.versions.add(customer, ratOf(1), 1)
		},
	}
}

// payment calls the joint procedure. One to the payer itself fails after its first write.
func (l *life) payment(payer string) checkedWrite {
	payee, eur := drawOne(l.draw, fourOrgs...), l.amount()
	return checkedWrite{
		fmt.Sprintf("CALL clearing.pay('%s', %s)", payee, eur.FloatString(3)),
		func(rej *tx.Reject) {
			c := l.clearing
			if !c.callers[payer] && !c.callers["PUBLIC"] {
				l.expect(rej, "42501")
				l.counts["refused payments"]++
				return
			}
			if payee == payer {
				l.expect(rej, "P0001")
				return
			}
			l.expect(rej, "")
			l.counts["payments"]++
			c.balances.add(payer, eur, -1)
			c.balances.add(payer, ratOf(c.fee), -1)
			c.balances.add(payee, eur, 1)
			c.turnover.Add(c.turnover, eur)
		},
	}
}

// viewWrite stores what a view has, which must include all earlier statements of the block.
func (l *life) viewWrite(p *provider) checkedWrite {
	return checkedWrite{
		fmt.Sprintf("UPDATE %s_wallet SET seen = (SELECT eur FROM clearing.turnover) "+
			"WHERE customer = 0", p.org),
		func(rej *tx.Reject) {
			l.expect(rej, "")
			l.counts["views read in groups"]++
			p.versions.add("0", ratOf(1), 1)
			clear(p.seen)
			p.seen.add("0", l.clearing.turnover, 1)
		},
	}
}

// sendGroup signs several statements together, of which each succeeds or fails alone.
func (l *life) sendGroup() {
	if !l.upgraded() {
		return
	}
	p := l.provider()
	var writes []checkedWrite
	var statements []string
	for range 2 + l.draw.IntN(5) {
		w := l.walletWrite(p, p.grants != nil && l.oneIn(2))
		if l.clearing != nil && !l.oneIn(3) {
			if w = l.payment(p.org); l.oneIn(3) && l.readable(l.def("turnover")) &&
				slices.Contains(l.clearing.members, p.org) {
				w = l.viewWrite(p)
			}
		}
		writes, statements = append(writes, w), append(statements, w.sql)
	}
	l.SignAs(p.org)
	ops := statementOps(statements)
	raw, err := tx.Sign(l.actor.key, l.Domain(), &weirv1.Header{
		Role: p.org, ValidUntil: uint64(l.Height() + 100), Nonce: l.NextNonce(), Group: true,
		Quota: l.declared(ops), Operations: ops,
	}, nil)
	l.must(err)
	l.submit(raw, "group: "+strings.Join(statements, "; "), func(r tx.Result) {
		l.expect(r.Rejected, "")
		l.counts["groups"]++
		for i, w := range writes {
			if w.done(r.Ops[i].Failure); r.Ops[i].Failure != nil {
				l.counts["failed statements of groups"]++
			}
		}
	})
	l.keepLast()
}

// resend repeats recent writes. Whatever their results are, the model does not change.
func (l *life) resend() {
	for range min(3, len(l.sent)) {
		s := drawOne(l.draw, l.sent[max(0, len(l.sent)-40):]...)
		s.text, s.done = "again, "+s.text, func(tx.Result) {}
		if s.signAgain != nil && l.oneIn(2) {
			s.raw = s.signAgain()
		}
		if l.queue = append(l.queue, s); s.chain != l.Domain().ChainID {
			l.counts["resends of a predecessor"]++
		}
		l.counts["resends"]++
	}
}

// changeRetention needs no approval, even if joint views read the stream.
func (l *life) changeRetention() {
	p, days := l.provider(), 1+l.draw.IntN(20)
	l.mustExec(p.org, fmt.Sprintf("ALTER STREAM %s_usage SET (retention = '%d days')", p.org, days))
	l.counts["changed retentions"]++
	p.retention = time.Duration(days) * oneDay
}

// suspend stops some views for less than the backlog_retention, but often for longer than the
// retention of their input. In version 3, that would lose their totals. So it could while they are
// still catching up, and thus far behind.
func (l *life) suspend() {
	p := l.provider()
	if !l.upgraded() || len(l.agenda) > 0 || len(l.Snapshot().Backlogs()) > 0 {
		return
	}
	stop, resume := "REVOKE SELECT ON %s_usage FROM PUBLIC", "GRANT SELECT ON %s_usage TO PUBLIC"
	if l.oneIn(2) {
		view := "ALTER MATERIALIZED VIEW %s" + drawOne(l.draw, "_gap", "_daily", "_used")
		if p.audited && l.oneIn(3) {
			view = "ALTER MATERIALIZED VIEW %s_writes"
		}
		stop, resume = view+" SUSPEND", view+" RESUME"
	}
	if strings.Contains(stop, "_used") && l.def(p.org+"_used").Owner != p.org {
		return
	}
	l.mustExec(p.org, fmt.Sprintf(stop, p.org))
	l.counts["suspensions"]++
	l.agenda = append(l.agenda, laterTask{
		p.org, l.now.Add(time.Duration(l.draw.IntN(80)) * time.Hour),
		func() {
			l.mustExec(p.org, fmt.Sprintf(resume, p.org))
			l.checkContinued()
		},
	})
}

// revokeBriefly interrupts views for a few blocks, also those that are suspended or catching up.
func (l *life) revokeBriefly() {
	p := l.provider()
	ofProvider := func(t laterTask) bool { return t.org == p.org }
	if !l.upgraded() || slices.ContainsFunc(l.agenda, ofProvider) {
		return
	}
	if len(l.Snapshot().Backlogs()) > 0 {
		l.counts["overlapping suspensions"]++
	}
	l.mustExec(p.org, fmt.Sprintf("REVOKE SELECT ON %s_usage FROM PUBLIC", p.org))
	for range l.draw.IntN(3) {
		drawOne(l.draw, l.appendUsage, l.retract, l.update)()
		l.block()
	}
	l.mustExec(p.org, fmt.Sprintf("GRANT SELECT ON %s_usage TO PUBLIC", p.org))
}

// checkContinued checks that no view with a backlog, and no successor, still waits for a privilege.
// A later repair would hide that.
func (l *life) checkContinued() {
	snap := l.Snapshot()
	for _, r := range slices.Concat(snap.Catalog.All(), snap.Catalog.Successors()) {
		restarts := r.Kind == catalog.Successor && !snap.Rules().Has(legacy.ReplacementStalls)
		st, _ := snap.Status(r.ID)
		if st.Reason == replicated.ReasonRevoked && (st.Watermark != nil || restarts) {
			l.fatalf("%s does not continue by itself", r.Name)
		}
	}
}
