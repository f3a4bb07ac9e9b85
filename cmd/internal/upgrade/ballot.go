package upgrade

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"weir/app/members"
	"weir/protocol"
)

// proposalName is the name of the upgrades that this package proposes.
const proposalName = "weir upgrade"

// Proposal is a proposal to upgrade.
type Proposal struct {
	ID        int64    `json:"id"`
	By        string   `json:"by"`
	Statement string   `json:"statement"`
	For       []string `json:"for"`
	Against   []string `json:"against"`
	Yes       int64    `json:"yes"`
	Needed    int64    `json:"needed"`

	state     string
	height    int64
	automatic bool // a run has made it
}

// ballot is the state of the vote on one version.
type ballot struct {
	members    []string
	validators int
	open       []Proposal // that can lead to the upgrade, the oldest first
	closed     []Proposal
	// height is the first block of the version, or 0 if no vote has scheduled it. chosen is set if the
	// organisations have agreed on that very height, so that it must not be hastened.
	height int64
	chosen bool
}

// upgradeCall matches a statement that does nothing but schedule an upgrade. Its groups are the
// version, the height and the name.
var upgradeCall = regexp.MustCompile(`(?i)^\s*CALL\s+upgrade\s*\(\s*(\d+)\s*,\s*(\d+)\s*` +
	`(?:,\s*'([^']*)'\s*(?:,\s*'[^']*'\s*)?)?\)[\s;]*$`)

// upgradeStatement returns the statement that a run proposes.
func upgradeStatement(version uint32, height int64) string {
	return fmt.Sprintf("CALL upgrade(%d, %d, '%s')", version, height,
		protocol.UpgradeName(proposalName, version))
}

// readBallot reads the vote on a version, after the network has reached a height.
func (u *Upgrader) readBallot(ctx context.Context, version uint32, height int64) (*ballot, error) {
	orgs, err := u.query(ctx, "SELECT org FROM weir_orgs WHERE state = 'member' ORDER BY 1")
	if err != nil {
		return nil, err
	}
	validators, err := u.query(ctx, "SELECT validator FROM weir_validators WHERE power > 0")
	if err != nil {
		return nil, err
	}
	b := &ballot{members: slices.Concat(orgs...), validators: len(validators)}
	// The proposals are read before the schedule, so one that has passed is never missing from both.
	all, err := u.readProposals(ctx, version)
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		switch {
		case p.state != members.Open:
			b.closed = append(b.closed, p)
		case p.automatic && p.height <= height+b.lead(maxAttempts),
			!p.automatic && p.height > height+1:
			b.open = append(b.open, p)
		}
	}
	plan, err := u.query(ctx, "SELECT height, name, due_at FROM weir_upgrade "+
		"WHERE version = %d AND height > 0", version)
	if err != nil || len(plan) == 0 {
		return b, err
	}
	name, postponed := plan[0][1], plan[0][2] != ""
	b.height = number(plan[0][0])
	b.chosen = !postponed && (!strings.HasPrefix(name, proposalName) ||
		b.height > height+b.lead(maxAttempts))
	return b, protocol.Known(version, protocol.DraftIn(name))
}

// readProposals returns the proposals to upgrade to a version, or to this release's draft of it.
func (u *Upgrader) readProposals(ctx context.Context, version uint32) (list []Proposal, _ error) {
	rows, err := u.query(ctx, "SELECT p.id, p.org, p.statement, p.state, p.yes, p.needed, v.org, "+
		"v.yes::text FROM weir_proposals p JOIN weir_votes v ON v.proposal = p.id "+
		"WHERE p.statement ILIKE '%%upgrade%%' AND (p.state <> 'open' OR p.ends_at > now()) "+
		"ORDER BY p.id, v.org")
	for _, r := range rows {
		call := upgradeCall.FindStringSubmatch(r[2])
		if call == nil || number(call[1]) != int64(version) ||
			protocol.DraftIn(call[3]) != protocol.DraftOf(version) {
			continue
		}
		if id, height := number(r[0]), number(call[2]); len(list) == 0 || list[len(list)-1].ID != id {
			list = append(list, Proposal{
				ID: id, By: r[1], Statement: r[2], state: r[3], Yes: number(r[4]), Needed: number(r[5]),
				For: []string{}, Against: []string{},
				height: height, automatic: r[2] == upgradeStatement(version, height),
			})
		}
		if p := &list[len(list)-1]; r[7] == "true" {
			p.For = append(p.For, r[6])
		} else {
			p.Against = append(p.Against, r[6])
		}
	}
	return list, err
}

// readSupport returns the nodes that have not announced a version, and whether the others have
// enough voting power for any value of ready_power.
func (u *Upgrader) readSupport(ctx context.Context, version uint32) (
	missing []string, enough bool, _ error,
) {
	rows, err := u.query(ctx, "SELECT coalesce(node, validator), org, power, version "+
		"FROM weir_validators WHERE power > 0 ORDER BY 2, 1")
	var ready, all int64
	for _, r := range rows {
		if all += number(r[2]); number(r[3]) >= int64(version) {
			ready += number(r[2])
		} else {
			missing = append(missing, r[0]+" of "+r[1])
		}
	}
	return missing, ready*6 >= all*5, err
}
