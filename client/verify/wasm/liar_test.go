package main

import (
	"encoding/json"
	"errors"
	"os"
	"testing"

	"weir/client"
	"weir/client/verdict"
	"weir/testnet/liar"
)

func TestRefusesLiesAboutDemandsAndOwnRows(t *testing.T) {
	liar.StartNewest(t).Check(t, func(q liar.Question) (string, error) {
		c, dialErr := client.New(q.URL)
		genesis, err := os.ReadFile(q.Genesis)
		if err := errors.Join(dialErr, err); err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		r := request{Asked: q.Subject}
		switch q.Kind {
		case liar.Agreed:
			r.Rules = []string{q.Rules}
		case liar.Approved:
			r.ApprovedBy = []string{q.ApprovedBy}
		}
		expected, encodeErr := json.Marshal(r)
		file, fetchErr := c.ProveRanges(t.Context(), q.Subject)
		if err := errors.Join(encodeErr, fetchErr); err != nil {
			t.Fatal(err)
		}
		v, err := verifyRequest(file, string(expected), verdict.Options{Genesis: genesis})
		if err != nil {
			return "", err
		} else if v.SQL != q.Subject && !v.OwnRows { // as in mismatch of web/lib/verifier.js
			return "", errors.New("it proves a different query")
		}
		return *v.Answer.Rows[0][0], nil
	}, liar.Agreed, liar.Approved, liar.Own)
}
