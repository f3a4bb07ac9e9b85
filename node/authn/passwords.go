package authn

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/xdg-go/scram"
)

// PasswordsFile holds the SCRAM verifiers of passwords.
const PasswordsFile = "config/passwords"

const passwordsHead = "# Role and verifier, as in PostgreSQL's pg_authid. " +
	"Change it with weir passwd.\n"

// Iterations is the SCRAM iteration count. It matches PostgreSQL's default.
const Iterations = 4096

const (
	saltBytes = 16
	scheme    = "SCRAM-SHA-256$"
)

// anyRole is the role of a password that is valid for all. No line of PasswordsFile has it.
const anyRole = ""

// password is a line of PasswordsFile.
type password struct {
	role string
	scram.StoredCredentials
}

// parsePassword parses a role and a verifier. They are separated by blanks, or by | as in the
// output of psql -At. Either may be in double quotes, as in PgBouncer's userlist.txt.
func parsePassword(line string) (p password, err error) {
	at := strings.LastIndex(line, scheme)
	if at < 0 {
		return p, errors.New("there is no verifier that begins with " + scheme)
	}
	p.role = strings.Trim(line[:at], " \t|\"")
	iterations, rest, _ := strings.Cut(strings.TrimRight(line[at+len(scheme):], `"`), ":")
	salt, keys, _ := strings.Cut(rest, "$")
	stored, server, _ := strings.Cut(keys, ":")
	p.Iters, err = strconv.Atoi(iterations)
	var bad [3]error
	var raw []byte
	raw, bad[0] = base64.StdEncoding.DecodeString(salt)
	p.Salt = string(raw)
	p.StoredKey, bad[1] = base64.StdEncoding.DecodeString(stored)
	p.ServerKey, bad[2] = base64.StdEncoding.DecodeString(server)
	if errors.Join(err, bad[0], bad[1], bad[2], checkRole(p.role)) != nil || p.Iters < 1 ||
		p.Salt == "" || len(p.StoredKey) != sha256.Size || len(p.ServerKey) != sha256.Size {
		return p, errors.New("this is not a role and a verifier: create one with weir passwd")
	}
	return p, nil
}

func (p password) text() string {
	b64 := base64.StdEncoding.EncodeToString
	return fmt.Sprintf("%s %s%d:%s$%s:%s", p.role, scheme, p.Iters, b64([]byte(p.Salt)),
		b64(p.StoredKey), b64(p.ServerKey))
}

// verifierOf derives a salted SCRAM verifier from a password.
func verifierOf(role, secret string) (password, error) {
	client, err := scram.SHA256.NewClient("", secret, "")
	if err != nil { // like PostgreSQL, use the password as is if SASLprep rejects it
		client, err = scram.SHA256.NewClientUnprepped("", secret, "")
	}
	if err != nil {
		return password{}, fmt.Errorf("the password cannot be used: %w", err)
	}
	salt := make([]byte, saltBytes)
	rand.Read(salt) // never fails
	made, err := client.GetStoredCredentialsWithError(
		scram.KeyFactors{Salt: string(salt), Iters: Iterations})
	if err != nil {
		return password{}, fmt.Errorf("the password cannot be used: %w", err)
	}
	return password{role, made}, nil
}

// mockVerifier returns a verifier that no password matches, for a role without one. It is
// deterministic, so repeated attempts do not reveal that the role is unknown.
func mockVerifier(secret []byte, role string) *scram.StoredCredentials {
	part := func(what string) []byte {
		h := hmac.New(sha256.New, secret)
		h.Write([]byte(what + "\x00" + role))
		return h.Sum(nil)
	}
	return &scram.StoredCredentials{
		KeyFactors: scram.KeyFactors{Salt: string(part("salt")[:saltBytes]), Iters: Iterations},
		StoredKey:  part("stored"), ServerKey: part("server"),
	}
}

// SetPassword sets or replaces the password of a role in a home.
func SetPassword(home, role, secret string) error {
	if secret == "" {
		return errors.New("a password cannot be empty")
	}
	if err := checkRole(role); err != nil {
		return err
	}
	made, err := verifierOf(role, secret)
	if err != nil {
		return err
	}
	return changePasswords(home, role, &made)
}

// checkRole rejects role names that cannot be stored in a line of a credential file.
func checkRole(role string) error {
	if role == "" || strings.ContainsAny(role, "\r\n") || role != strings.Trim(role, "|\"#") ||
		role != strings.TrimSpace(role) {
		return fmt.Errorf("%q cannot be the name of a role", role)
	}
	return nil
}

// DropPassword removes the password of a role and reports whether it had one.
func DropPassword(home, role string) (bool, error) {
	all, err := readFile(filepath.Join(home, PasswordsFile), parsePassword)
	if err != nil || !slices.ContainsFunc(all, func(p password) bool { return p.role == role }) {
		return false, err
	}
	return true, changePasswords(home, role, nil)
}

func changePasswords(home, role string, next *password) error {
	file := credentials[password]{PasswordsFile, passwordsHead, parsePassword, password.text}
	return file.change(home, func(all []password) ([]password, error) {
		all = slices.DeleteFunc(all, func(p password) bool { return p.role == role })
		if next != nil {
			all = append(all, *next)
		}
		return all, nil
	})
}
