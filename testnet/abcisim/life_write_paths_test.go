package abcisim

import (
	"fmt"
	"slices"

	"weir/app/dml"
	"weir/app/tx"
	"weir/internal/sqlquote"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
	"weir/stream/cost"
	"weir/stream/sql/template"
)

const creditProcedure = `CREATE PROCEDURE %s_credit(who int, sign int, amount numeric)
	SECURITY %s LANGUAGE plpgsql AS $p$ DECLARE had numeric; BEGIN
		SELECT eur INTO had FROM %[1]s.%[1]s_wallet WHERE customer = who;
		UPDATE %[1]s.%[1]s_wallet SET eur = had + sign * amount WHERE customer = who;
	END $p$`

func privilegeSQL(granted bool, privilege, grantee string) string {
	if granted {
		return "GRANT " + privilege + " TO " + grantee
	}
	return "REVOKE " + privilege + " FROM " + grantee
}

// delegate fills a block with the writes of a guest to a provider's wallet, between which its
// privileges change. Plans and privileges are cached for a block.
func (l *life) delegate() {
	p := l.provider()
	guests := except(l.present, p.org)
	if !l.upgraded() || len(guests) == 0 {
		return
	}
	if p.grants == nil {
		security := drawOne(l.draw, "DEFINER", "INVOKER")
		l.mustExec(p.org, fmt.Sprintf(creditProcedure, p.org, security),
			privilegeSQL(false, "EXECUTE ON PROCEDURE "+p.org+"_credit", "PUBLIC"))
		p.grants, p.definer = map[string]bool{}, security == "DEFINER"
	}
	guest, called := drawOne(l.draw, guests...), l.oneIn(2)
	allowedBefore := map[bool]bool{} // the outcomes of the block's writes so far
	for range 3 + l.draw.IntN(4) {
		w := l.walletWrite(p, called)
		l.countRowProgram(guest, w.sql, called)
		l.send(guest, checkedWrite{w.sql, func(rej *tx.Reject) {
			allowed := (p.grants["UPDATE "+guest] || called && p.definer) &&
				(p.grants["EXECUTE "+guest] || !called)
			if allowedBefore[allowed] = true; allowedBefore[!allowed] &&
				l.supports(feature.CachedPrivileges) {
				change := map[bool]string{true: "grant", false: "revocation"}[allowed]
				l.counts["writes after a "+change+" in their block"]++
			}
			if allowed {
				w.done(rej)
			} else {
				l.expect(rej, "42501")
			}
		}})
		l.changePrivilege(p, guest, called && (p.definer || l.oneIn(2)))
	}
}

// changePrivilege grants or revokes what a guest needs. Some of these transactions then fail.
func (l *life) changePrivilege(p *provider, guest string, onProcedure bool) {
	key, privilege := "UPDATE "+guest, "INSERT, UPDATE ON "+p.org+"_wallet"
	if onProcedure {
		key, privilege = "EXECUTE "+guest, "EXECUTE ON PROCEDURE "+p.org+"_credit"
	}
	granted, state := !l.oneIn(3), ""
	statements := []string{privilegeSQL(granted, privilege, guest)}
	if l.oneIn(5) {
		statements, state = append(statements, "CALL "+p.org+"_credit(0, -1, 1e99)"), "23514"
	}
	l.submitSQL(p.org, func(r tx.Result) {
		if l.expect(r.Rejected, state) {
			l.counts["changed privileges"]++
			p.grants[key] = granted
		}
	}, statements...)
}

// countRowProgram counts a statement if validators compile it to a row program.
func (l *life) countRowProgram(org, text string, called bool) {
	l.SignAs(org)
	o := l.binding()
	o.Meter = cost.New(cost.MaxWork)
	if shape, ok := template.Scan(text, true); ok {
		if t := template.Bind(shape, l.Snapshot().Catalog, o); t != nil && t.Program != nil {
			l.counts[map[bool]string{false: "row programs", true: "calls as row programs"}[called]]++
		}
	}
}

// stagedJob credits a wallet in several blocks, amid all other events. Nothing may show before its
// commit, and then all of it, without the loss of a concurrent write.
type stagedJob struct {
	*provider
	load      uint64
	statement string // that validators slice, or "" for a transaction of several
	credits   sums   // by customer
	merges    bool   // the table is to be copied with the changes, as if they were many
	copying   bool   // that has begun
	merged    bool   // and has ended
	ready     bool   // it has executed its statements
	began     string // the interference before its first step
}

// interference returns a text that changes with everything with which a job may conflict.
func (l *life) interference(p *provider) string {
	return fmt.Sprint(p.versions.lines(), l.counts["changed tables"], l.counts["changed privileges"],
		l.present) // a removal rewrites definitions
}

func (l *life) beginJob() {
	p := l.provider()
	for i := 0; i < 3 && p.audited; i++ {
		p = l.provider()
	}
	if l.job != nil || p.audited || !l.supports(feature.StagedJobs) { // they refuse histories
		return
	}
	l.job = &stagedJob{provider: p, load: 2 * l.NextNonce(), credits: sums{}, merges: l.oneIn(3)}
	if eur := l.amount(); l.oneIn(2) {
		l.job.statement = fmt.Sprintf("UPDATE %s_wallet SET eur = eur + %s", p.org, eur.FloatString(3))
		for customer := range lifeCustomers {
			l.job.credits.add(fmt.Sprint(customer), eur, 1)
		}
	}
}

// continueJob adds the next transaction of the job to the next block.
func (l *life) continueJob() {
	j := l.job
	if j == nil || !slices.Contains(l.present, j.org) {
		l.job = nil
		return
	}
	if l.oneIn(6) {
		l.send(j.org, l.walletWrite(j.provider, false))
	}
	copyFrom := func(load uint64, options string, args ...any) string {
		return fmt.Sprintf("COPY writes FROM 'load:%d' WITH (%s)", load, fmt.Sprintf(options, args...))
	}
	isReady := func(r tx.OpResult) bool { return dml.JobState(r.Returned[0][0].S) == dml.JobReady }
	switch rows := 2 + l.draw.IntN(4); {
	case j.ready && j.merges && !j.merged:
		l.sendStep(func(r tx.OpResult) { j.copying, j.merged = true, isReady(r) },
			copyFrom(j.load+1, "step %d, merge %d", rows, j.load))
	case j.ready:
		l.sendStep(func(tx.OpResult) {
			l.counts["staged jobs"]++
			if j.wallet.addAll(j.credits, unchanged); j.merged {
				l.interruptedAt[l.def(j.org+"_wallet").ID] = l.Height()
			}
			l.job = nil
		}, copyFrom(j.load, "staged"))
	case j.statement != "":
		l.sendStep(func(r tx.OpResult) { j.ready = isReady(r) },
			copyFrom(j.load, "step %d, staged, statement %s", rows, sqlquote.Literal(j.statement)))
	default:
		customer, eur := fmt.Sprint(l.draw.IntN(lifeCustomers)), l.amount()
		update := fmt.Sprintf("UPDATE %s_wallet SET eur = eur + %s WHERE customer = %s", j.org,
			eur.FloatString(3), customer)
		l.sendStep(func(tx.OpResult) {
			j.credits.add(customer, eur, 1)
			j.ready = l.oneIn(2)
		}, copyFrom(j.load, "step 1, staged"), update)
	}
}

// sendStep submits a transaction of the job, and drops the job if that fails.
func (l *life) sendStep(done func(tx.OpResult), statements ...string) {
	j := l.job
	l.submitSQL(j.org, func(r tx.Result) {
		if j.began == "" {
			j.began = l.interference(j.provider)
		}
		states := []string{""}
		if j.began != l.interference(j.provider) {
			states = append(states, "40001")
		}
		if j.ready && j.merges { // that rebuilds the views above, which must not lose expired rows
			states = append(states, "55000")
		}
		if l.expect(r.Rejected, states...) {
			done(r.Ops[0])
			return
		}
		if r.Rejected.SQLState == "40001" {
			l.counts["conflicts of jobs"]++
		} else if j.merges = false; !j.copying {
			return
		}
		l.job = nil
		l.SignAs(j.org)
		for _, load := range []uint64{j.load, j.load + 1} {
			drop := []*weirv1.Operation{tx.StageOp(&tx.Part{Load: load})}
			l.submit(l.Sign(drop, nil), fmt.Sprint("drop load ", load), func(tx.Result) {})
		}
	}, statements...)
	l.keepLast()
}
