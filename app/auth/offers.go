package auth

import (
	"slices"

	"weir/app/tx"
	"weir/internal/txt"
)

// MaxOffers is the number of roles to which one group can be on offer.
const MaxOffers = 64

func offersKey(group string) []byte { return append([]byte{kindOffers}, group...) }

// SetOffer makes or withdraws the offer of a membership to a role of another organisation, and
// reports whether it was open before.
func SetOffer(st State, group, member string, on bool) (was bool, _ error) {
	e, _, err := load(st, offersKey(group))
	if was = slices.Contains(e.names, member); err != nil || was == on {
		return was, err
	}
	var open []string
	for _, role := range e.names {
		if found, err := RoleExists(st, role); err != nil {
			return was, err
		} else if found && role != member {
			open = append(open, role)
		}
	}
	if on {
		open = sorted(append(open, member))
	}
	if len(open) > MaxOffers {
		rej := tx.RejectSQL("54000", txt.Sprintf(
			"role %q would exceed the fixed limit of %d memberships on offer", group, MaxOffers))
		rej.Hint = "REVOKE withdraws an offer."
		return was, rej
	}
	saveNames(st, offersKey(group), open)
	return was, nil
}
