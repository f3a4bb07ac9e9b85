package authn

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"weir/app/tx"
	"weir/client/api"
)

// A customer's token is TokenPrefix followed by a JWT, signed with HS256 and the key of a role. The
// node stores only that key, and any program that has it can issue tokens for that role alone.

// CustomersFile holds the keys of customers' tokens, and the customers whose tokens are revoked.
const CustomersFile = "config/customers"

const customersHead = "# Keys of customers' tokens, and revocations. Change it with weir token.\n"

// customerEntry is a line of CustomersFile. It has either a role and a key, or the other two
// fields.
type customerEntry struct {
	Role    string    `json:"role,omitzero"`
	Key     string    `json:"key,omitzero"` // its bytes are the key of the HMAC
	Subject string    `json:"subject,omitzero"`
	Revoked time.Time `json:"revoked,omitzero"` // tokens that were issued until then are invalid
}

func parseCustomerEntry(line string) (e customerEntry, err error) {
	if json.Unmarshal([]byte(line), &e) != nil ||
		(e.Role != "" && len(e.Key) >= sha256.Size) == (e.Subject != "" && !e.Revoked.IsZero()) {
		return e, errors.New("this is neither a role with a key of at least 32 bytes, nor a revocation")
	}
	return e, nil
}

var customersFile = credentials[customerEntry]{
	CustomersFile, customersHead, parseCustomerEntry, func(e customerEntry) string {
		b, _ := json.Marshal(e) // strings and a time always marshal
		return string(b)
	},
}

// customerClaims is the payload of a token. Times are in seconds since 1970, with the fraction that
// jwt.Claims would drop: a token that is issued just after a revocation is valid.
type customerClaims struct {
	Subject   string  `json:"sub"`
	Role      string  `json:"role"`
	Issued    float64 `json:"iat"`
	Expires   float64 `json:"exp"`
	NotBefore float64 `json:"nbf,omitzero"`
}

func seconds(t time.Time) float64 { return float64(t.UnixMicro()) / 1e6 }

func (c customerClaims) expiry() time.Time { return time.Unix(int64(min(c.Expires, 1<<40)), 0) }

var b64 = base64.RawURLEncoding

func decodeClaims(payload string) (c customerClaims, ok bool) {
	text, err := b64.DecodeString(payload)
	ok = err == nil && json.Unmarshal(text, &c) == nil
	return c, ok
}

// customerPayload returns the unverified payload of a token. ok is false for any other kind of
// token.
func customerPayload(token string) (payload string, ok bool) {
	token, ok = strings.CutPrefix(token, TokenPrefix)
	if parts := strings.SplitN(token, ".", 4); ok && len(parts) == 3 {
		return parts[1], true
	}
	return "", false
}

// SubjectOf returns the subject that a token names, or "" if it is no customer's. It verifies
// nothing, so it is only for the token's holder.
func SubjectOf(token string) string {
	payload, _ := customerPayload(token)
	c, _ := decodeClaims(payload)
	return c.Subject
}

// Issuer issues tokens for the customers of one role.
type Issuer struct{ Role, Key string }

// OpenIssuer returns the issuer of a home for a role, and creates its key if there is none.
func OpenIssuer(home, role string) (Issuer, error) {
	i := Issuer{Role: role}
	if err := checkRole(role); err != nil {
		return i, err
	}
	err := customersFile.change(home, func(all []customerEntry) ([]customerEntry, error) {
		if at := slices.IndexFunc(all, func(e customerEntry) bool { return e.Role == role }); at >= 0 {
			i.Key = all[at].Key
			return all, nil
		}
		i.Key = rand.Text() + rand.Text()
		return append(all, customerEntry{Role: role, Key: i.Key}), nil
	})
	return i, err
}

// Issue returns a token for a subject of the form organisation/name.
func (i Issuer) Issue(subject string, expires time.Time) (string, error) {
	if _, err := tx.SubjectOrg(subject); err != nil {
		return "", err
	}
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.HS256, Key: []byte(i.Key)}, nil)
	if err != nil {
		return "", err
	}
	claims := customerClaims{
		Subject: subject, Role: i.Role, Issued: seconds(time.Now()), Expires: float64(expires.Unix()),
	}
	token, err := jwt.Signed(signer).Claims(claims).Serialize()
	return TokenPrefix + token, err
}

// RevokeSubject revokes all tokens that have been issued for a subject so far.
func RevokeSubject(home, subject string) error {
	if _, err := tx.SubjectOrg(subject); err != nil {
		return err
	}
	return customersFile.change(home, func(all []customerEntry) ([]customerEntry, error) {
		all = slices.DeleteFunc(all, func(e customerEntry) bool { return e.Subject == subject })
		return append(all, customerEntry{Subject: subject, Revoked: time.Now().UTC()}), nil
	})
}

// RevokeIssuer removes the key of a role, which revokes the tokens of all its customers.
func RevokeIssuer(home, role string) error {
	return customersFile.change(home, func(all []customerEntry) ([]customerEntry, error) {
		n := len(all)
		all = slices.DeleteFunc(all, func(e customerEntry) bool { return e.Role == role })
		if len(all) == n {
			return nil, fmt.Errorf("this home has no key for the customers of role %q", role)
		}
		return all, nil
	})
}

// customerBearer returns the holder of a customer's token, and when the token expires.
func (d *Authenticator) customerBearer(token string) (Caller, time.Time, *api.Error) {
	payload, _ := customerPayload(token)
	token = strings.TrimPrefix(token, TokenPrefix)
	parsed, err := jwt.ParseSigned(token, []jose.SignatureAlgorithm{jose.HS256})
	return d.customerHolder(payload, func(key string) bool {
		return err == nil && isCanonical(token) && parsed.Claims([]byte(key)) == nil
	})
}

// isCanonical reports whether a JWT is spelt as it was signed. go-jose verifies the decoded parts,
// and so ignores line breaks and the unused bits of base64.
func isCanonical(token string) bool {
	return !slices.ContainsFunc(strings.Split(token, "."), func(part string) bool {
		decoded, err := b64.DecodeString(part)
		return err != nil || b64.EncodeToString(decoded) != part
	})
}

// customerTicketPrefix begins the ticket for a customer's token, which has the token's payload in
// the place of TOKEN_ID.
const customerTicketPrefix = "customer-"

// customerHolder checks the payload of a token or a ticket. signed reports whether a key signed it.
func (d *Authenticator) customerHolder(payload string, signed func(key string) bool) (
	Caller, time.Time, *api.Error,
) {
	claims, ok := decodeClaims(payload)
	key, revoked := "", false
	for _, e := range d.customerFile.read() {
		if ok && e.Role != "" && e.Role == claims.Role && signed(e.Key) {
			key = e.Key
		}
		revoked = revoked || e.Subject != "" && e.Subject == claims.Subject &&
			claims.Issued <= seconds(e.Revoked)
	}
	if key == "" {
		return Caller{}, time.Time{}, unauthorized("this node has not issued the customer's token",
			"Its key was revoked, or belongs to another node.")
	}
	c := Caller{Role: claims.Role, Subject: claims.Subject, subject: claims.Subject}
	c.signTicket = func(feed url.Values, expires int64) string {
		return d.signTicket(customerTicketPrefix+payload, key+payload, feed, expires)
	}
	refusal := d.checkSubject(c.Subject)
	if revoked {
		refusal = unauthorized("the customer's token was revoked", "")
	} else if time.Now().After(claims.expiry()) {
		refusal = unauthorized(
			"the customer's token expired on "+claims.expiry().UTC().Format(time.DateTime)+" UTC", "")
	} else if seconds(time.Now()) < claims.NotBefore {
		refusal = unauthorized("the customer's token is not valid yet", "")
	}
	return c, claims.expiry(), refusal
}
