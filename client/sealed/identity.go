package sealed

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"filippo.io/age"
)

// NewIdentity generates a reader's private key and writes it to a new file in the format of
// age-keygen. It returns the recipient, which is the public key.
func NewIdentity(file string, now time.Time) (recipient string, err error) {
	//lint:ignore SA1019 the identities that Weir generates are X25519 keys
	id, err := age.GenerateX25519Identity()
	if err != nil {
		return "", fmt.Errorf("generate an identity: %w", err)
	}
	recipient = id.Recipient().String()
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return "", fmt.Errorf("%s exists already: choose another name, because values sealed for "+
			"a lost identity cannot be read again", file)
	}
	if err != nil {
		return "", fmt.Errorf("store an identity: %w", err)
	}
	_, err = fmt.Fprintf(f, "# created: %s\n# public key: %s\n%s\n",
		now.UTC().Format(time.RFC3339), recipient, id)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return "", fmt.Errorf("store an identity: %w", err)
	}
	return recipient, nil
}

// ReadIdentities reads a file with one identity per line.
func ReadIdentities(file string) ([]age.Identity, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, fmt.Errorf("read the identity: %w", err)
	}
	defer f.Close()
	ids, err := age.ParseIdentities(f)
	if err != nil {
		return nil, fmt.Errorf("%s contains no age identity: %w", file, err)
	}
	return ids, nil
}

// ReadRecipients parses a comma-separated list of recipients. An element that does not begin with
// age1 names a file with one recipient per line.
func ReadRecipients(list string) (to []age.Recipient, err error) {
	for one := range strings.SplitSeq(list, ",") {
		one = strings.TrimSpace(one)
		text, from := one, fmt.Sprintf("%q", one)
		if !strings.HasPrefix(one, "age1") {
			b, err := os.ReadFile(one)
			if err != nil {
				return nil, fmt.Errorf("%q is neither a recipient, which begins with age1, nor a file "+
					"of them: %w", one, err)
			}
			text, from = string(b), one
		}
		//lint:ignore SA1019 existing readers have X25519 keys
		some, err := age.ParseRecipients(strings.NewReader(text))
		if err != nil {
			return nil, fmt.Errorf("%s contains no age recipient: %w", from, err)
		}
		to = append(to, some...)
	}
	if len(to) > MaxRecipients {
		return nil, fmt.Errorf("%d recipients exceed the fixed limit of %d", len(to), MaxRecipients)
	}
	return to, nil
}
