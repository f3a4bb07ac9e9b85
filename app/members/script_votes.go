package members

import (
	"fmt"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/value"
)

// approve executes vote(proposal, yes, [digest]) for a script.
func (s *State) approve(who auth.Member, sc *Script, yes bool, digest value.Datum) *tx.Reject {
	if rej := s.checkApprover(who); rej != nil {
		return rej
	}
	switch p := s.Row(&Proposals, number(sc.ID)); {
	case p[proposalState].S == Approved:
	case p[proposalState].S == Lapsed:
		return s.CheckNotLapsed(sc.ID)
	case p[proposalState].S != Open:
		return tx.RejectSQL("55000", fmt.Sprintf("proposal %d is not open any more: it has the state %s",
			sc.ID, p[proposalState].S))
	case p[proposalEnds].I <= s.Now:
		return tx.RejectSQL("55000", fmt.Sprintf("proposal %d has expired", sc.ID))
	}
	if rej := checkDigest(sc, digest); rej != nil || s.Executor == nil {
		return rej
	}
	if yes {
		if cause := s.Joint().Outdated(s.Defined, sc.ID, s.Executor.Written); cause != "" {
			return joint.Lapsed(sc.ID, cause)
		}
	}
	return s.voteOnScript(sc, who.Org, yes)
}

// checkDigest rejects a vote that was meant for another proposal.
func checkDigest(sc *Script, digest value.Datum) *tx.Reject {
	if digest.IsNull() || strings.EqualFold(digest.S, sc.Digest()) {
		return nil
	}
	rej := tx.RejectSQL("22023", fmt.Sprintf("proposal %d does not have that digest", sc.ID))
	rej.Hint = "It is not what you were shown. Read it on a node that you trust."
	return rej
}

// voteOnScript records a vote. If that decides the script, it runs or schedules it. A script that
// fails thus rejects the vote, whose signer learns the cause.
func (s *State) voteOnScript(sc *Script, org string, yes bool) *tx.Reject {
	s.Put(&Votes, number(sc.ID), text(org), value.NewBool(yes))
	was := s.Row(&Proposals, number(sc.ID))
	running := sc.Recurs && was[proposalState].S == Approved
	c := s.recount(sc, running)
	s.explainRemoval(sc.Removes)
	switch {
	case !slices.Contains(c.voters, org):
		return tx.RejectSQL("42501", txt.Sprintf("organisation %q has no vote on a script for %q",
			org, sc.Role))
	case running && c.toEnd <= 0:
		s.notice(fmt.Sprintf("proposal %d has ended", sc.ID))
		s.close(sc.ID, Ended, "")
	case running:
		s.notice(fmt.Sprintf("proposal %d goes on until %d more vote against it", sc.ID, c.toEnd))
	case !yes && org == was[proposalOrg].S, !c.canPass && s.Rules.Has(legacy.VoteAgainstEndsScript):
		s.close(sc.ID, Rejected, "")
	case !c.canPass:
		s.notice(fmt.Sprintf("proposal %d cannot pass unless a vote against it is changed", sc.ID))
	case !c.passes:
		s.notice(fmt.Sprintf("proposal %d waits for %s", sc.ID, strings.Join(c.missing, ", ")))
	case was[proposalState].S == Approved:
	case sc.At != 0:
		s.notice(fmt.Sprintf("proposal %d is approved, and will run at %s", sc.ID,
			value.Settings{}.Format(value.NewTimestampTZ(sc.Due))))
		return s.Executor.Run(sc)
	default:
		if rej := s.Executor.Run(sc); rej != nil {
			return rej
		}
		s.notice(fmt.Sprintf("proposal %d is approved, and has run", sc.ID))
		s.close(sc.ID, Passed, "")
	}
	return nil
}

func (s *State) notice(message string) {
	s.Notices = append(s.Notices, tx.Notice{SQLState: "00000", Message: message})
}

// scriptCount is the vote count of a script.
type scriptCount struct {
	// These list organisations in ascending order. Those that are missing have not voted, and belong
	// to a party that has not approved yet.
	voters, yes, no, missing []string
	needed                   int // at least so many votes in favour
	toEnd                    int // further votes against that end a recurring script
	passes, canPass          bool
}

// count counts the votes by the present members and thresholds of the parties, all of which must
// approve.
func (s *State) count(id int64, parties []string) scriptCount {
	votes := map[string]bool{}
	for _, v := range s.Rows(&Votes, number(id)) {
		votes[v[1].S] = v[2].Bool()
	}
	c, lacking := scriptCount{passes: true, canPass: true}, 0
	leaver := s.removedBy(id)
	for _, party := range parties {
		voters, threshold := s.electorate(party)
		if i := slices.Index(voters, leaver); i >= 0 {
			voters, threshold = slices.Delete(voters, i, i+1), min(threshold, len(voters)-1)
		}
		var yes, no, silent []string
		for _, org := range voters {
			switch vote, voted := votes[org]; {
			case !voted:
				silent = append(silent, org)
			case vote:
				yes = append(yes, org)
			default:
				no = append(no, org)
			}
		}
		passes, canPass := len(yes) >= threshold, len(yes)+len(silent) >= threshold
		if party == s.Joint().Network { // its votes have weights
			t := s.tally(id, subject{great: true, against: leaver})
			passes, canPass = t.passes(), t.open()
		}
		if !passes {
			c.missing, lacking = append(c.missing, silent...), max(lacking, threshold-len(yes), 1)
		}
		c.passes, c.canPass = c.passes && passes, c.canPass && canPass
		c.toEnd = threshold - len(no) // such a script has one party
		c.voters, c.yes, c.no = append(c.voters, voters...), append(c.yes, yes...), append(c.no, no...)
	}
	for _, list := range []*[]string{&c.voters, &c.yes, &c.no, &c.missing} {
		slices.Sort(*list)
		*list = slices.Compact(*list)
	}
	c.needed = len(c.yes) + lacking
	return c
}

// electorate returns the organisations that vote for a party, and how many of them must approve.
func (s *State) electorate(party string) (voters []string, threshold int) {
	if j := s.jointRole(party); j != nil {
		return j.Members, j.Approvals
	}
	if party != s.Joint().Network {
		if s.checkMember(party) != nil && !s.isAbsent(party) { // an absent one can still return
			return nil, 1
		}
		return []string{party}, 1
	}
	for _, org := range s.Rows(&Orgs) {
		if org[1].S == Member {
			voters = append(voters, org[0].S)
		}
	}
	return voters, len(voters)*int(s.Params.GreatPass)/6 + 1
}

// recount counts the votes on an open or approved script, and writes the result to its rows and to
// sc.Approvers. One that is running stays approved.
func (s *State) recount(sc *Script, running bool) scriptCount {
	c := s.count(sc.ID, sc.Parties)
	p := slices.Clone(s.Row(&Proposals, number(sc.ID)))
	p[proposalYes], p[proposalNo] = number(int64(len(c.yes))), number(int64(len(c.no)))
	p[proposalNeeded], p[proposalState] = number(int64(c.needed)), text(Open)
	if c.passes && sc.At != 0 || running {
		p[proposalState], c.missing = text(Approved), nil
		if s.Rules.Supports(feature.RecurringScripts) {
			p[proposalEnds] = value.NewTimestampTZ(sc.Due)
		}
	}
	s.Put(&Proposals, p...)
	row := slices.Clone(s.Row(&Scripts, number(sc.ID)))
	row[scriptMissing], sc.Approvers = texts(c.missing), c.yes
	s.Put(&Scripts, row...)
	return c
}

// withdrawApprovals deletes an organisation's approvals of the scripts that have not run, after a
// key that could have given them was stolen.
func (s *State) withdrawApprovals(org string) {
	_, open := auth.LoadProposals(s.Auth)
	for _, id := range open {
		if v := s.Row(&Votes, number(id), text(org)); v == nil || !v[2].Bool() {
			continue
		}
		if sc := s.Script(id); sc != nil {
			s.Delete(&Votes, number(id), text(org))
			s.reopenVoting(sc)
			s.recount(sc, false)
			s.Notices = append(s.Notices, tx.Notice{
				SQLState: "01000",
				Message:  fmt.Sprintf("the approval of proposal %d is withdrawn", id),
				Hint:     fmt.Sprintf("Approve it again if it was genuine: weir vote yes %d.", id),
			})
		}
	}
}

// reopenVoting starts a new voting period for an approved script. Its first one may have ended long
// ago, and the script would then expire before a withdrawn approval could be repeated.
func (s *State) reopenVoting(sc *Script) {
	if p := slices.Clone(s.Row(&Proposals, number(sc.ID))); p[proposalState].S == Approved {
		p[proposalEnds] = value.NewTimestampTZ(min(s.Now+days(VoteDays), sc.TryAt))
		s.Put(&Proposals, p...)
	}
}
