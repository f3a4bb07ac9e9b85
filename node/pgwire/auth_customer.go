package pgwire

import (
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
)

// CustomerVerifier authenticates customers, who share a role but have a subject each. Its methods
// return an *Error to refuse a client, and set Login.Customer if they recognise one.
type CustomerVerifier interface {
	// AdmitToken is as in TokenVerifier.
	AdmitToken(AuthRequest) error
	// VerifyCustomerToken either recognises a customer or refuses the client.
	VerifyCustomerToken(l *Login, token string) error
	// VerifyCustomerCertificate does neither if the client has no certificate of a customer.
	VerifyCustomerCertificate(l *Login) error
}

// MethodToken is the method of a Login whose password is a customer's token.
const MethodToken = "token"

// authenticateCustomer reports whether it has admitted or refused the client.
func (c *conn) authenticateCustomer() (done bool, err error) {
	customers := c.server.config.Customers
	switch {
	case customers == nil:
		return false, nil
	case c.login.Method == "":
		err = customers.VerifyCustomerCertificate(&c.login)
		return err != nil || c.login.Customer != "", fatal(err)
	case c.login.Method != MethodToken:
		return false, nil
	}
	if err := customers.AdmitToken(c.login.AuthRequest); err != nil {
		return true, fatal(err)
	}
	m, err := prompt[*pgproto3.PasswordMessage](c, &pgproto3.AuthenticationCleartextPassword{},
		pgproto3.AuthTypeCleartextPassword)
	if err != nil {
		return true, err
	}
	c.login.Token = strings.TrimSpace(m.Password)
	return true, fatal(customers.VerifyCustomerToken(&c.login, c.login.Token))
}
