package abcisim

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/units"
	"weir/protocol/feature"
)

// schedule is the part of a jointScript that concerns its time.
type schedule struct {
	tryAt      int64 // orders the scripts of a block
	passedOver int   // the last blocks in which it was due, but was not tried

	// These are set for a recurring script.
	run          func(at time.Time) // the effect on the model
	months, days int                // its interval
	runs         int
	running      bool // it has been approved
}

// due returns the time for which the next run is scheduled. A month that is too short for the day
// has it on its last one.
func (p *jointScript) due() time.Time {
	at := p.at.AddDate(0, p.months*p.runs, 0)
	if at.Day() != p.at.Day() {
		at = at.AddDate(0, 0, -at.Day())
	}
	return at.AddDate(0, 0, p.days*p.runs)
}

func monthBefore(t time.Time) string { return monthOf(t.AddDate(0, 0, -t.Day())) }

// recur agrees on a script that closes each month, or on one that notes the total every few days.
// Both must wait while views are suspended, and then catch up.
func (l *life) recur() {
	c, p := l.clearing, &jointScript{}
	if c == nil || !l.supports(feature.RecurringScripts) {
		return
	}
	script := "CALL close_period('bills', (date_trunc('month', now()) - interval '1 month')::date, " +
		"empty => true)"
	p.months, p.run = 1, func(at time.Time) {
		l.counts["periods closed on schedule"]++
		l.close(monthBefore(at))
	}
	if l.oneIn(2) {
		script = "INSERT INTO accruals SELECT now(), 1 + coalesce(sum(eur), 0) FROM total"
		p.months, p.days, p.run = 0, 2+l.draw.IntN(4), func(at time.Time) {
			c.accruals.add(timeText(at), ratOf(1), 1)
			c.accruals.addAll(l.due(), func(_, _ string) (string, int64) { return timeText(at), 1 })
		}
	}
	alike := func(q *jointScript) bool { return q.run != nil && q.months == p.months }
	if slices.ContainsFunc(l.proposals, alike) {
		return
	}
	script = fmt.Sprintf("CALL repeat_every('%d months %d days'); %s", p.months, p.days, script)
	l.expect(l.propose(l.jointMember(), script, p), "", "54000", "23505")
	l.approveAll(p)
}

// checkSchedule checks that an approved script is tried in time, and applies the run of a recurring
// one. None of its runs may be early or left out.
func (l *life) checkSchedule(p *jointScript) {
	next, now := members.Schedule{TryAt: p.tryAt}, l.now.UnixMicro()
	if b := l.Snapshot().Reader(units.KindAuth).Get(auth.ScheduleKey(p.id)); b != nil {
		_, err := binary.Decode(b, binary.BigEndian, &next)
		l.must(err)
	}
	if p.run != nil && !p.running {
		if p.running = true; !l.approved(p) {
			l.fatalf("proposal %d recurs without the required approvals: %v", p.id, p.yes)
		}
	}
	switch at := p.due(); {
	case next.Runs > int64(p.runs) && at.After(l.now):
		l.fatalf("proposal %d has run before %v", p.id, at)
	case next.Runs > int64(p.runs):
		l.logf("proposal %d has run for %v", p.id, at)
		l.counts["recurring runs"]++
		if p.run(at); p.tryAt > at.UnixMicro() {
			l.counts["late runs"]++
		}
		p.runs++
	case next.TryAt != p.tryAt:
		l.logf("proposal %d has failed with %s", p.id, l.proposal(p.id, proposalCode))
		l.counts["retried scripts"]++
	}
	if at := l.proposal(p.id, proposalEndsAt); p.running && at != timeText(p.due()) {
		l.fatalf("the next run of proposal %d is for %s, and not for %v", p.id, at, p.due())
	}
	if p.tryAt, p.passedOver = next.TryAt, p.passedOver+1; p.tryAt > now {
		p.passedOver = 0
	}
	if p.passedOver > 3 || p.tryAt > max(p.due().UnixMicro(), now+time.Hour.Microseconds()) {
		l.fatalf("proposal %d is not tried in time", p.id)
	}
}

// checkEnd checks after a vote that a recurring script has ended if enough are against it.
func (l *life) checkEnd(p *jointScript) {
	if !l.clearing.reachesThreshold(p, false) {
		return
	}
	if state := l.stateOf(p.id); state != members.Ended {
		l.fatalf("proposal %d is %s after the votes %v", p.id, state, p.yes)
	}
	l.counts["ended scripts"]++
	l.forget(p)
}

// awaitSchedules requires the recurring scripts to catch up while all views are readable. A closing
// cannot if its month is closed, or if the closing view lacks a column.
func (l *life) awaitSchedules() {
	overdue := func(p *jointScript) bool {
		return p.running && !p.due().After(l.now) && (p.months == 0 ||
			!slices.Contains(l.clearing.periods, monthBefore(p.due())) &&
				len(l.def("bills").ShownColumns()) == len(l.def("due").ShownColumns()))
	}
	for i := 0; slices.ContainsFunc(l.proposals, overdue); i++ {
		if p := l.proposals[slices.IndexFunc(l.proposals, overdue)]; i == 60 {
			l.fatalf("proposal %d does not catch up: %s", p.id, l.proposal(p.id, proposalCode))
		}
		l.Advance(time.Hour)
		l.block()
	}
}

// endSchedules lets the members vote against the recurring scripts, until those end.
func (l *life) endSchedules() {
	for _, p := range slices.Clone(l.proposals) {
		for _, org := range l.clearing.members {
			if p.running && slices.Contains(l.proposals, p) {
				l.expect(l.cast(org, p, false), "")
			}
		}
	}
}

// closePeriod closes a recent month. It often renews the closing view first, which gives that the
// columns of its source, and the tables of the present version.
func (l *life) closePeriod() {
	c, month := l.clearing, monthOf(l.now.Add(-time.Duration(l.draw.IntN(60))*oneDay))
	if c == nil || slices.Contains(c.periods, month) {
		return
	}
	script, renews := "CALL close_period('bills', '"+month+"')", !l.oneIn(4)
	if l.supports(feature.FinalPeriods) {
		script = "CALL close_period('bills', '" + month + "', empty => true)"
	}
	if renews {
		script = "CALL create_closing_view('bills', source => 'due', period => 'month'); " + script
	}
	l.agree(script, func() {
		if renews {
			l.redefineBills()
		}
		l.close(month)
	})
}

// redefineBills is the effect of create_closing_view.
func (l *life) redefineBills() {
	if c := l.clearing; c.invoices == nil && l.supports(feature.FinalPeriods) {
		c.invoices, c.renewing = map[string]*invoice{}, true
	}
}

// invoice is what the statement of a period must show for ever.
type invoice struct {
	height             int64
	lines, adjustments sums             // by month and customer
	factors            map[string]int64 // of the views that have computed the lines
}

// close is the effect of close_period.
func (l *life) close(month string) {
	c, lines := l.clearing, sums{}.addAll(l.due(), inMonths([]string{month}, 1, 0))
	if slices.Contains(c.periods, month) {
		l.fatalf("%s has been closed twice", month)
	}
	if l.counts["closed periods"]++; c.invoices != nil {
		in := &invoice{l.Height(), lines, l.adjustments(), map[string]int64{}}
		if c.renewing {
			in.adjustments = sums{}
		}
		in.factors["due"] = l.formulas["due"].at(month)
		for _, p := range c.providers {
			in.factors[p.org+"_used"] = l.formulas[p.org+"_used"].at(month)
		}
		l.counts["settled adjustments"] += len(in.adjustments)
		c.invoices[month] = in
		c.settled.addAll(in.adjustments, inMonths(nil, 0, 1))
	}
	c.periods = append(c.periods, month)
	c.closed.addAll(lines, inMonths(nil, 0, 1))
}
