package main

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"weir/cmd/internal/cli"
	"weir/node/authn"
)

// customerTokenLife is the default of --valid for a customer's token, which always expires.
const customerTokenLife = 24 * time.Hour

// issueCustomerTokens prints a token for a subject, or for each line of in if the subject is "-".
func (sh *shell) issueCustomerTokens(
	in io.Reader, t authn.Token, subject string, valid time.Duration,
) error {
	if t.OnlyIn() != "" {
		return cli.Usagef("--subject cannot be combined with --relation or --database")
	}
	home, err := sh.accessHome()
	if err != nil {
		return err
	}
	issuer, err := authn.OpenIssuer(home, t.Role)
	if err != nil {
		return err
	}
	expires := time.Now().Add(cmp.Or(valid, customerTokenLife)).UTC()
	issue := func(subject, label string) error {
		token, err := issuer.Issue(subject, expires)
		if err != nil {
			return err
		}
		return sh.print(map[string]string{
			"token": token, "role": t.Role, "subject": subject, "expires": expires.Format(time.RFC3339),
		}, func() { fmt.Fprintln(sh.out, label+token) })
	}
	if subject != "-" {
		return issue(subject, "")
	}
	lines := bufio.NewScanner(in)
	for n := 1; lines.Scan(); n++ {
		subject := strings.TrimSpace(strings.TrimPrefix(lines.Text(), "\ufeff"))
		if subject == "" {
			continue
		}
		if err := issue(subject, subject+"\t"); err != nil {
			return fmt.Errorf("line %d: %w", n, err)
		}
	}
	return lines.Err()
}

// revokeCustomerTokens revokes the tokens of a subject, or those of all customers of a role.
func (sh *shell) revokeCustomerTokens(home, subject, role string) (err error) {
	whose := subject
	if subject != "" {
		err = authn.RevokeSubject(home, subject)
	} else {
		whose, err = "the customers of "+role, authn.RevokeIssuer(home, role)
	}
	if err != nil {
		return err
	}
	return sh.print(map[string]string{"revoked": cmp.Or(subject, role)}, func() {
		fmt.Fprintf(sh.out, "the tokens of %s are revoked\n", whose)
	})
}
