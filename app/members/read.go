package members

import (
	"bytes"
	"slices"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/units"
	"weir/protocol"
	"weir/stream/row"
	"weir/stream/value"
)

// Read returns the committed rows of a system table whose key starts with prefix.
func Read(s *replicated.Snapshot, t *Table, prefix ...value.Datum) (out [][]value.Datum) {
	def := s.Catalog.Lookup(t.Name)
	if def == nil {
		return nil
	}
	shape, err := row.NewShape(def.Growth())
	if err != nil {
		return nil
	}
	from := row.AppendKeyDatums(nil, prefix)
	s.Version.Reader(units.RowsOf(def)).Scan(from, nil, func(key, entry []byte) bool {
		_, vals, err := shape.DecodeEntry(entry)
		if err != nil || !bytes.HasPrefix(key, from) {
			return false
		}
		out = append(out, vals)
		return true
	})
	return out
}

// Awaiting returns the number of open proposals that wait for the vote of a node's organisation,
// and that of the scripts which concern it, are due, and cannot complete.
func Awaiting(s *replicated.Snapshot, node string) (n, overdue int) {
	nodes := Read(s, &Nodes, text(node))
	if len(nodes) == 0 {
		return 0, 0
	}
	org := nodes[0][nodeOrg]
	_, open := auth.LoadProposals(s.Reader(units.KindAuth))
	for _, id := range open {
		p, script := Read(s, &Proposals, number(id))[0], Read(s, &Scripts, number(id))
		switch {
		case p[proposalState].S == Approved && !p[proposalCode].IsNull():
			role := Read(s, &JointRoles, script[0][scriptRole])
			if len(role) == 0 || slices.Contains(Texts(role[0][1]), org.S) {
				overdue++
			}
		case p[proposalState].S != Open || p[proposalEnds].I <= s.TimeMicros:
		case len(script) == 0 && len(Read(s, &Votes, number(id), org)) == 0,
			len(script) > 0 && slices.Contains(Texts(script[0][scriptMissing]), org.S):
			n++
		}
	}
	return n, overdue
}

// NewestAwaits returns the newest proposal and an organisation whose vote it lacks, or "" if that
// is not an open script.
func NewestAwaits(s *replicated.Snapshot) (proposal int64, org string) {
	next, open := auth.LoadProposals(s.Reader(units.KindAuth))
	if script := Read(s, &Scripts, number(next-1)); len(script) > 0 && slices.Contains(open, next-1) {
		if missing := Texts(script[0][scriptMissing]); len(missing) > 0 {
			return next - 1, missing[0]
		}
	}
	return 0, ""
}

// Proposed returns the statement of a proposal. known is false if there is no such proposal.
func Proposed(s *replicated.Snapshot, proposal int64) (text string, known bool) {
	rows := Read(s, &Proposals, number(proposal))
	if len(rows) == 0 {
		return "", false
	}
	return rows[0][proposalStatement].S, true
}

// CheckUpgrade returns the height of the pending protocol upgrade, or 0 if there is none. It
// returns an error if this release cannot execute that version or its draft.
func CheckUpgrade(s *replicated.Snapshot) (height int64, err error) {
	next := s.Rules().Version() + 1
	plan := Read(s, &Upgrades, value.NewInt4(int32(next)))
	if len(plan) == 0 || plan[0][upgradeHeight].I <= s.Height() {
		return 0, nil
	}
	return plan[0][upgradeHeight].I, protocol.Known(next, protocol.DraftIn(plan[0][upgradeName].S))
}

// Supports returns the protocol version that a node's gateway should announce on behalf of its
// organisation. It is 0 if no upgrade is pending or the announcement is already on record. A
// release with a different draft from the planned one supports only the current version.
func Supports(s *replicated.Snapshot, node string) (org string, version uint32) {
	height, err := CheckUpgrade(s)
	if height == 0 {
		return "", 0
	}
	if version = protocol.Newest; err != nil {
		version = s.Rules().Version()
	}
	for _, v := range Read(s, &Validators) {
		if v[validatorNode].S == node && v[validatorPower].I > 0 {
			if known := v[validatorVersion]; known.IsNull() || known.I != int64(version) {
				return v[validatorOrg].S, version
			}
			break
		}
	}
	return "", 0
}
