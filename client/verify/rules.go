package verify

import (
	"encoding/hex"
	"slices"
	"strings"

	"weir/app/rules"
	"weir/client/verify/refusal"
)

// Rules are the definitions behind an answer.
type Rules = rules.Rules

// Rule is one of those definitions.
type Rule = rules.Rule

// Demand is what a reader requires of the rules behind an answer. The zero value accepts all.
type Demand struct {
	// Hashes lists the acceptable values of Rules.Hash, in hexadecimal.
	Hashes []string
	// ApprovedBy lists organisations that must each own, or have approved, every deciding definition.
	ApprovedBy []string
}

// Empty reports whether d accepts all rules.
func (d Demand) Empty() bool { return len(d.Hashes)+len(d.ApprovedBy) == 0 }

// Check returns a refusal unless the rules meet the demand. They are nil if a file has none.
func (d Demand) Check(rules *Rules) error {
	if d.Empty() {
		return nil
	}
	if rules == nil {
		return refusal.New(refusal.Rules, "the file does not prove the definitions behind its answer, "+
			"which needs protocol version 4")
	}
	// Any one hash suffices, so one that is meant for the source of a link would be ignored.
	for _, entry := range slices.Concat(d.Hashes, d.ApprovedBy) {
		if server, _, linked := strings.Cut(entry, "/"); linked {
			return refusal.New(refusal.Rules,
				"the file does not prove the definitions behind the link to %q", server)
		}
	}
	for i := range rules.Objects {
		if r := &rules.Objects[i]; r.Unknown {
			return refusal.New(refusal.Rules, "it is not known what has computed the earlier rows of %s",
				QuoteIn(r.Schema, r.Name))
		}
	}
	hash := hex.EncodeToString(rules.Hash[:])
	if len(d.Hashes) > 0 &&
		!slices.ContainsFunc(d.Hashes, func(h string) bool { return strings.EqualFold(h, hash) }) {
		return refusal.New(refusal.Rules, "the answer rests on other definitions, with the hash %s", hash)
	}
	for _, org := range d.ApprovedBy {
		deciding := 0
		for i := range rules.Objects {
			r := &rules.Objects[i]
			if !r.Decides {
				continue
			}
			if deciding++; r.Owner != org && !slices.Contains(r.Approvers, org) {
				return refusal.New(refusal.Rules, "%s has not approved %s %s", QuoteName(org), r.Kind,
					QuoteIn(r.Schema, r.Name))
			}
		}
		if deciding == 0 {
			return refusal.New(refusal.Rules, "the answer rests on nothing that %s has approved",
				QuoteName(org))
		}
	}
	return nil
}
