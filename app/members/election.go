package members

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

const (
	// updateDelay is the number of blocks after which CometBFT uses a new validator set.
	updateDelay = 2
	// MaxCandidates is the maximum number of validators that a policy can return.
	MaxCandidates = 10_000
)

// policies holds the queries of the built-in policies in package auth. Each returns validators and
// their weights.
var policies = map[string]string{
	auth.Authority: "SELECT validator, 1000000 / count(*) OVER (PARTITION BY org) AS weight " +
		"FROM weir_validators WHERE state = 'ready'",
	auth.Stake: "SELECT b.validator, sum(b.units)::bigint AS weight " +
		"FROM weir_bonds b JOIN weir_validators v ON v.validator = b.validator " +
		"WHERE v.state = 'ready' AND b.holder = v.org GROUP BY b.validator",
	auth.Delegated: "SELECT b.validator, sum(b.units)::bigint AS weight " +
		"FROM weir_bonds b JOIN weir_validators v ON v.validator = b.validator " +
		"WHERE v.state = 'ready' GROUP BY b.validator",
}

// maxDelegates is the number of seats under the policy "delegated".
const maxDelegates = 100

// Elect returns the validator updates of this block. At the end of an epoch, it takes one step
// towards the policy's result. Otherwise it only removes ousted validators.
func (s *State) Elect() []Update {
	if s.Private() {
		s.expire()
		return nil
	}
	a := &s.Attendance
	epoch := s.epochOf(s.Now)
	due := epoch > s.epochOf(a.Begun) && a.Blocks >= minEpochBlocks && s.Height > a.Changed+updateDelay
	if !due && !s.Agenda.Ousted {
		return nil
	}
	o := ElectionOptions{Unit: int64(s.Params.PowerUnit), Seats: int(s.Params.Seats), Rules: s.Rules}
	var wanted []Candidate
	reason, fault := "misbehaviour", ""
	if due {
		s.expire()
		s.reviewAttendance()
		policy, err := auth.LoadPolicy(s.Auth)
		invariant.Check(err == nil, "the policy cannot be read: %v", err)
		if policy == auth.Delegated && (o.Seats == 0 || o.Seats > maxDelegates) &&
			!s.Rules.Has(legacy.KeysTakeAllSeats) {
			o.Seats = maxDelegates
		}
		if wanted, fault = s.Candidates(policy); fault == "" {
			reason = "end of an epoch"
		}
		s.restartCount()
	}
	updates := electionStep(s.present(), wanted, o)
	s.recordUpdates(updates)
	if due {
		s.advanceUnbonding(wanted, o)
	}
	var reasons []string
	if len(updates) > 0 {
		a.Changed, reasons = s.Height, append(reasons, reason)
	}
	if due {
		if fault != "" && fault != a.Reason {
			reasons = append(reasons, fault)
		}
		a.Reason = fault
	}
	if len(reasons) > 0 {
		s.Put(&Elections, number(s.Height), number(epoch), text(strings.Join(reasons, "; ")))
	}
	return updates
}

// present returns the validator set as last reported to CometBFT.
func (s *State) present() (out []Validator) {
	for _, v := range s.Rows(&Validators) {
		if v[validatorPower].I > 0 {
			out = append(out, Validator{
				Key: keyOf(v), Power: v[validatorPower].I, Proven: v[validatorProven].Bool(),
				Ousted: v[validatorState].S == Ousted, Org: v[validatorOrg].S,
			})
		}
	}
	return out
}

func keyOf(v []value.Datum) (key Key) {
	b, err := hex.DecodeString(v[validatorKey].S)
	invariant.Check(err == nil && len(b) == len(key), "%q is no key of a validator", v[validatorKey].S)
	copy(key[:], b)
	return key
}

// recordUpdates writes the powers reported to CometBFT to weir_validators.
func (s *State) recordUpdates(updates []Update) {
	for _, u := range updates {
		v := slices.Clone(s.Row(&Validators, text(AddressOf(u.Key))))
		v[validatorPower] = number(u.Power)
		if u.Power == 0 && v[validatorState].S == Leaving {
			v[validatorState], v[validatorSince] = text(Gone), number(s.Height)
		}
		if u.Power == 0 {
			v[validatorProven] = value.NewBool(false)
		}
		s.Put(&Validators, v...)
	}
}

// Candidates evaluates a policy. If the result is invalid, it returns no candidates and a reason,
// and the current validators stay. The reasons are stored in weir_elections, so their texts are
// part of the protocol.
func (s *State) Candidates(policy string) (out []Candidate, fault string) {
	p, rej := s.plan(policy)
	var rows [][]value.Datum
	if rej == nil {
		rows, rej = s.Query(p)
	}
	switch {
	case rej != nil:
		return nil, "the query of the policy failed: " + rej.SQLState
	case len(rows) == 0:
		return nil, "the policy names nobody"
	case len(rows) > MaxCandidates:
		return nil, "the policy names too many validators"
	}
	seen := map[string]bool{}
	for _, r := range rows {
		v := s.Row(&Validators, r[0])
		if r[0].IsNull() || v == nil || v[validatorState].S != Ready || seen[r[0].S] {
			return nil, "the policy names a validator twice, or one who is not ready"
		}
		seen[r[0].S] = true
		if !r[1].IsNull() && r[1].I > 0 {
			out = append(out, Candidate{Key: keyOf(v), Weight: r[1].I, Org: v[validatorOrg].S})
		}
	}
	if len(out) == 0 {
		return nil, "the policy gives nobody any weight"
	}
	return out, ""
}

// plan binds the query of a policy. It must return validators and weights, and read only system
// tables.
func (s *State) plan(policy string) (plan.Node, *tx.Reject) {
	query := cmp.Or(policies[policy], policy)
	if policy == auth.Delegated && s.Rules.Has(legacy.KeysTakeAllSeats) {
		query += legacyTopDelegates
	}
	stmt, rej := s.Bind(query)
	if rej != nil {
		return nil, rej
	}
	if rej := checkNoUserFunctions(stmt); rej != nil {
		return nil, rej
	}
	q, ok := stmt.(*sql.Select)
	if !ok || q.AsOf != nil || len(q.Columns) != 2 || q.Columns[0].Type.Kind != value.Text ||
		q.Columns[1].Type.Kind != value.Int8 {
		rej := tx.RejectSQL("22023",
			"a policy must be a query of a validator (text) and a weight (bigint)")
		rej.Hint = "Or one of: authority, delegated, stake."
		return nil, rej
	}
	for _, id := range plan.Inputs(q.Plan) {
		if def := s.Catalog.ByID(id); def == nil || !def.System() {
			return nil, tx.RejectSQL("42501", "a policy can read only system tables")
		}
	}
	return q.Plan, nil
}
