package abcisim

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"weir/app/members"
	"weir/app/tx"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// jointScript is a proposal for the joint role.
type jointScript struct {
	id      int64
	parties []string  // organisations that must approve, whatever the threshold
	at      time.Time // zero unless it is scheduled
	urgent  bool      // it must not be scheduled
	by      string
	yes     map[string]bool
	refused int    // votes, as after its expiry
	effect  func() // on the model
	schedule
}

const payProcedure = `CREATE PROCEDURE clearing.pay(payee text, amount numeric)
	SECURITY DEFINER LANGUAGE plpgsql AS $p$ BEGIN
		UPDATE accounts SET balance = balance - amount - %d WHERE org = session_user;
		IF payee = session_user THEN RAISE 'the payee is the payer'; END IF;
		UPDATE accounts SET balance = balance + amount WHERE org = payee;
	END $p$`

// clearingSchema follows the views that the providers hand over. Only a trigger writes the journal,
// whose rows expire.
const clearingSchema = `
	CREATE TABLE tariff (customers int4range, eur int, EXCLUDE USING gist (customers WITH &&));
	%s;
	%s;
	CREATE MATERIALIZED VIEW total AS SELECT customer, sum(eur) AS eur FROM due GROUP BY 1;
	CALL create_closing_view('bills', source => 'due', period => 'month');
	CREATE TABLE accounts (org text PRIMARY KEY, balance numeric);
	INSERT INTO accounts VALUES ('alpha', 0), ('beta', 0), ('gamma', 0), ('delta', 0);
	CREATE TABLE accruals (at timestamptz, eur numeric);
	CREATE STREAM journal (eur numeric) WITH (retention = '2 days');
	CREATE MATERIALIZED VIEW turnover AS SELECT coalesce(sum(eur), 0) AS eur FROM journal;
	CREATE FUNCTION record() RETURNS trigger LANGUAGE plpgsql AS $f$ BEGIN
		INSERT INTO journal VALUES (NEW.balance - OLD.balance); RETURN NULL;
	END $f$;
	CREATE TRIGGER credited AFTER UPDATE ON accounts FOR EACH ROW
		WHEN (NEW.balance > OLD.balance) EXECUTE FUNCTION record();
	%s;
	GRANT EXECUTE ON PROCEDURE pay TO %s`

func (t tariff) sql() string {
	return fmt.Sprintf("INSERT INTO tariff VALUES ('[0,%d)', %d), ('[%[1]d,)', %[3]d)", t.below,
		t.low, t.high)
}

// foundClearing creates the joint role, which takes over the totals of the providers.
func (l *life) foundClearing() bool {
	if !l.upgraded() || len(l.agenda) > 0 || l.unsettled() != "" {
		return false
	}
	c := &clearing{
		members: slices.Clone(l.present), threshold: 2, tariff: tariff{2, 3, 5},
		balances: sums{}, closed: sums{}, settled: sums{}, accruals: sums{}, turnover: new(big.Rat),
		callers: map[string]bool{"PUBLIC": true},
	}
	for _, org := range except(l.present, drawOne(l.draw, fourOrgs...)) {
		c.callers[org] = true
	}
	script := fmt.Sprintf("CREATE ROLE clearing JOINT (%s) WITH (approvals = 2);",
		strings.Join(c.members, ", "))
	for _, p := range l.providers {
		if slices.Contains(l.present, p.org) {
			c.providers = append(c.providers, p)
			script += fmt.Sprintf("ALTER MATERIALIZED VIEW %s.%[1]s_used OWNER TO clearing;", p.org)
		}
	}
	script += fmt.Sprintf(clearingSchema, c.tariff.sql(), c.dueSQL("", 1, 0),
		fmt.Sprintf(payProcedure, 0), strings.Join(slices.Sorted(maps.Keys(c.callers)), ", "))
	if l.Snapshot().Rules().Has(legacy.NewObjectsArePublic) { // these are private even from members
		script += "; GRANT SELECT ON bills_closed, bills_periods TO " + strings.Join(c.members, ", ")
	}
	p := &jointScript{parties: c.members, effect: func() {
		l.counts["joint roles"]++
		l.clearing, l.formulas["due"] = c, newFormulas()
		l.redefineBills()
	}}
	l.expect(l.propose(l.present[0], script, p), "")
	for _, org := range l.present[1:] {
		l.expect(l.cast(org, p, true), "")
	}
	return true
}

// propose opens a proposal, which counts as its proposer's approval.
func (l *life) propose(org, script string, p *jointScript) (rej *tx.Reject) {
	options := ""
	if l.clearing != nil {
		if options = ", role => 'clearing'"; p.run != nil || !p.urgent && l.oneIn(4) {
			p.at = l.now.Truncate(time.Second).Add(time.Duration(1+l.draw.IntN(8*24)) * time.Hour)
			p.tryAt = p.at.UnixMicro()
			options += fmt.Sprintf(", at => '%s'", timeText(p.at))
		}
	}
	l.submitSQL(org, func(r tx.Result) {
		if rej = r.Rejected; rej == nil {
			p.id, p.by, p.yes = l.lastProposal(), org, map[string]bool{}
			l.logf("this is proposal %d", p.id)
			l.proposals = append(l.proposals, p)
			l.countVote(org, p, true)
		}
	}, "CALL propose($s$"+script+"$s$"+options+")")
	l.block()
	return rej
}

func (l *life) lastProposal() int64 {
	rows := members.Read(l.Snapshot(), &members.Proposals)
	return rows[len(rows)-1][0].I
}

// Columns of weir_proposals.
const proposalState, proposalCode, proposalEndsAt = 3, 4, 8

func (l *life) proposal(id int64, column int) string {
	for _, row := range members.Read(l.Snapshot(), &members.Proposals) {
		if row[0].I == id {
			return textOf(row[column])
		}
	}
	return "deleted"
}

func (l *life) stateOf(id int64) string { return l.proposal(id, proposalState) }

// jointMember returns a random member of the joint role that can sign.
func (l *life) jointMember() string {
	for {
		if org := drawOne(l.draw, l.clearing.members...); slices.Contains(l.present, org) {
			return org
		}
	}
}

// agree proposes a script. That can be refused while a view is suspended or being replaced, and if
// too many are open.
func (l *life) agree(script string, effect func(), parties ...string) {
	l.expect(l.propose(l.jointMember(), script, &jointScript{parties: parties, effect: effect}),
		l.orRevoked("", "55000", "54000")...)
}

// orRevoked adds the SQLSTATE of a missing privilege while a provider may have revoked one.
func (l *life) orRevoked(states ...string) []string {
	if len(l.agenda) > 0 {
		return append(states, "42501")
	}
	return states
}

// agreeNow lets all members approve a script that does not change the model.
func (l *life) agreeNow(script string) {
	p := &jointScript{urgent: true, effect: func() {}}
	l.expect(l.propose(l.jointMember(), script, p), "", "55000", "54000", "42703")
	l.approveAll(p)
}

func (l *life) approveAll(p *jointScript) {
	for _, org := range l.clearing.members {
		if slices.Contains(l.proposals, p) && slices.Contains(l.present, org) {
			l.cast(org, p, true)
		}
	}
}

// vote lets members vote on open scripts, which thus overlap with each other and with all other
// events. A script that has lapsed is withdrawn.
func (l *life) vote() {
	for range 3 {
		if len(l.proposals) == 0 || l.oneIn(3) {
			return
		}
		p, org := drawOne(l.draw, l.proposals...), l.jointMember()
		if p.running && !l.oneIn(8) {
			continue
		}
		if p.refused > 2 || l.cast(org, p, !l.oneIn(8) && (!p.running || l.oneIn(2))) == nil {
			continue
		}
		if p.refused++; slices.Contains(l.proposals, p) && slices.Contains(l.present, p.by) &&
			l.cast(p.by, p, false) == nil {
			l.counts["lapsed scripts"]++
		}
	}
}

func (l *life) cast(org string, p *jointScript, yes bool) (rej *tx.Reject) {
	l.submitSQL(org, func(r tx.Result) {
		// The script may have lapsed, close a period again, name a member that has left, or drop a
		// column that the closing view has gained since.
		if rej = r.Rejected; l.expect(rej, l.orRevoked("", "55000", "23505", "42704", "2BP01")...) {
			l.countVote(org, p, yes)
		}
	}, fmt.Sprintf("CALL vote(%d, %t)", p.id, yes))
	if l.clearing != nil && l.oneIn(3) { // it meets what the script changes
		l.pay()
	}
	l.block()
	return rej
}

// countVote applies a script at its deciding vote, between the other transactions of the block.
func (l *life) countVote(org string, p *jointScript, yes bool) {
	if p.yes[org] && !yes {
		l.counts["withdrawn approvals"]++
	}
	if p.yes[org] = yes; p.running {
		l.checkEnd(p)
	} else if yes && p.at.IsZero() && l.approved(p) {
		if state := l.stateOf(p.id); state != members.Passed {
			l.fatalf("proposal %d has the required approvals, but is %s", p.id, state)
		}
		l.apply(p)
	}
}

func (l *life) approved(p *jointScript) bool {
	if slices.ContainsFunc(p.parties, func(org string) bool { return !p.yes[org] }) {
		return false
	}
	return l.clearing == nil || l.clearing.reachesThreshold(p, true)
}

// reachesThreshold reports whether enough members have voted for a script, or against it.
func (c *clearing) reachesThreshold(p *jointScript, yes bool) bool {
	n := 0
	for _, org := range c.members {
		if vote, voted := p.yes[org]; voted && vote == yes {
			n++
		}
	}
	return n >= c.threshold
}

func (l *life) forget(p *jointScript) {
	l.proposals = slices.DeleteFunc(l.proposals, func(q *jointScript) bool { return q == p })
}

func (l *life) apply(p *jointScript) {
	l.counts["scripts"]++
	l.forget(p)
	l.ran = true
	p.effect()
}

// checkProposals applies the scheduled scripts that have run, and forgets those that never will.
func (l *life) checkProposals() {
	byTime := func(a, b *jointScript) int { return cmp.Compare(a.tryAt, b.tryAt) }
	for _, p := range slices.SortedStableFunc(slices.Values(l.proposals), byTime) {
		switch state := l.stateOf(p.id); {
		case state == members.Approved:
			l.checkSchedule(p)
		case p.running && state == members.Open && p.yes[l.returning]: // it must approve again
			p.running = false
		case p.running:
			l.fatalf("the recurring proposal %d is %s", p.id, state)
		case state == members.Open:
		case state != members.Passed:
			if l.logf("proposal %d is %s", p.id, state); state == members.Lapsed {
				l.counts["lapsed scripts"]++
			}
			l.forget(p)
		case !l.approved(p) || p.at.After(l.now):
			l.fatalf("proposal %d has run without the required approvals, or early: %v, at %v", p.id,
				p.yes, p.at)
		default:
			l.logf("proposal %d has run", p.id)
			l.counts["scheduled scripts"]++
			l.apply(p)
			l.switchFormulas() // the next script can read what this one has replaced
		}
	}
}

// checkJointObjects checks that only approved scripts change the joint role's definitions, and the
// columns of the streams that they read. The rows of its tables are compared with the model.
func (l *life) checkJointObjects() {
	if l.clearing == nil {
		return
	}
	cat, now := l.Snapshot().Catalog, map[uint32]string{}
	for _, r := range cat.All() {
		if r.Owner == "clearing" && r.Of == 0 {
			now[r.ID] = fmt.Sprint(r.Name, cat.Upcoming(r.ID).Meaning())
		}
	}
	for _, f := range cat.Functions("") {
		if f.Owner == "clearing" {
			now[f.ID] = fmt.Sprint(f.Name, catalog.Object{Function: f}.Meaning())
		}
	}
	for _, p := range l.clearing.providers {
		r := l.def(p.org + "_usage")
		now[r.ID] = fmt.Sprint(r.Version)
		for _, c := range r.Columns {
			now[r.ID] += c.Name
		}
	}
	if !l.ran && !maps.Equal(now, l.agreed) {
		l.fatalf("joint objects have changed without an approved script:\n%v\n%v", l.agreed, now)
	}
	l.agreed, l.ran = now, false
}

func (l *life) changeTariff() {
	if l.clearing != nil {
		t := tariff{1 + l.draw.Int64N(lifeCustomers), 1 + l.draw.Int64N(9), 1 + l.draw.Int64N(9)}
		l.agree("DELETE FROM tariff; "+t.sql(), func() {
			l.counts["changed tariffs"]++
			l.clearing.tariff = t
		})
	}
}

func (l *life) changeThreshold() {
	c := l.clearing
	if c == nil || len(c.members) < 3 {
		return
	}
	n, list := 2+l.draw.IntN(2), slices.Clone(c.members)
	l.agree(fmt.Sprintf("ALTER ROLE clearing JOINT (%s) WITH (approvals = %d)",
		strings.Join(list, ", "), n), func() {
		l.counts["changed thresholds"]++
		c.threshold = n
	})
}

// changeCallers grants or revokes the privilege to pay.
func (l *life) changeCallers() {
	c, grantee := l.clearing, drawOne(l.draw, "PUBLIC", drawOne(l.draw, l.present...))
	if c == nil {
		return
	}
	granted := !c.callers[grantee]
	l.agree(privilegeSQL(granted, "EXECUTE ON PROCEDURE pay", grantee), func() {
		l.counts["changed callers"]++
		c.callers[grantee] = granted
	})
}

// actAlone lets an organisation try what needs the approval of the joint role.
func (l *life) actAlone() {
	if l.clearing == nil {
		return
	}
	p := drawOne(l.draw, l.clearing.providers...)
	if !slices.Contains(l.present, p.org) {
		return
	}
	r := l.exec(p.org, strings.ReplaceAll(drawOne(l.draw,
		"UPDATE clearing.tariff SET eur = 0",
		"UPDATE clearing.accounts SET balance = 0",
		"DELETE FROM clearing.bills_closed",
		"INSERT INTO clearing.journal VALUES (1)",
		"DROP TRIGGER credited ON clearing.accounts",
		"DROP PROCEDURE clearing.pay",
		"ALTER MATERIALIZED VIEW ORG_used OWNER TO ORG",
		"ALTER MATERIALIZED VIEW ORG_used SUSPEND WITHOUT BACKLOG",
		"DROP STREAM ORG_usage CASCADE",
		"DROP SCHEMA ORG CASCADE",
		"ALTER STREAM ORG_usage RENAME COLUMN customer TO client",
		"ALTER STREAM ORG_usage ADD COLUMN other int",
		"ALTER ROLE clearing JOINT (alpha, ORG) WITH (approvals = 1)",
		strings.Replace(p.usedSQL(" FROM RETAINED", 0, 0), "CREATE", "CREATE OR REPLACE", 1),
	), "ORG", p.org))
	if r.Rejected == nil {
		l.fatalf("%s has changed a joint object alone", p.org)
	}
	l.counts["refused changes"]++
}
