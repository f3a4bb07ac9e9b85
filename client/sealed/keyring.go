package sealed

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"filippo.io/age"

	"weir/internal/atomicfile"
)

// Keyring stores the sealing keys of writers, and rotates them monthly. The previous month's key is
// overwritten, after which only the recipients can open the values that it sealed.
type Keyring struct{ dir string }

// HomeKeyring returns the keyring of a home directory. Its directory need not exist yet.
func HomeKeyring(home string) Keyring { return Keyring{filepath.Join(home, "sealed")} }

// Use identifies the purpose of a key: a writer in a network and the readers for which it seals.
type Use struct {
	Genesis      [sha256.Size]byte
	Role, Writer string
	To           []age.Recipient
}

// file returns the path of a key, which is named after the hash of its use.
func (k Keyring) file(u Use) string {
	parts := []string{hex.EncodeToString(u.Genesis[:]), u.Role, u.Writer}
	var to []string
	for _, r := range u.To {
		to = append(to, fmt.Sprint(r))
	}
	slices.Sort(to)
	text, _ := json.Marshal(append(parts, slices.Compact(to)...)) // encoding strings cannot fail
	sum := sha256.Sum256(text)
	return filepath.Join(k.dir, hex.EncodeToString(sum[:16])+".json")
}

// Published is a key together with the envelope that is published for its recipients.
type Published struct {
	*Key
	Envelope []byte
	File     string // where the key is stored
}

// storedKey is the on-disk format of a key, with bytes in hexadecimal.
type storedKey struct {
	Month    string `json:"month"`
	Key      string `json:"key"`
	Envelope string `json:"envelope"`
}

// Key returns the key for a use in the month of now, and creates it if necessary. The envelope is
// stored too, so that the writer can detect a different one in the network.
func (k Keyring) Key(u Use, now time.Time) (p Published, err error) {
	p.File = k.file(u)
	month := now.UTC().Format("2006-01")
	text, err := os.ReadFile(p.File)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return p, fmt.Errorf("read this month's sealing key: %w", err)
	}
	var stored storedKey
	if json.Unmarshal(text, &stored) == nil && stored.Month == month {
		secret, err1 := hex.DecodeString(stored.Key)
		envelope, err2 := hex.DecodeString(stored.Envelope)
		if err1 == nil && err2 == nil && len(secret) == KeySize {
			p.Key, p.Envelope = keyOf([KeySize]byte(secret)), envelope
			return p, nil
		}
	}
	p.Key = NewKey()
	if p.Envelope, err = p.Wrap(u.To); err != nil {
		return p, err
	}
	text, err = json.Marshal(storedKey{
		month, hex.EncodeToString(p.secret[:]), hex.EncodeToString(p.Envelope),
	})
	if err == nil {
		err = os.MkdirAll(k.dir, 0o700)
	}
	if err == nil {
		err = atomicfile.Write(p.File, append(text, '\n'))
	}
	if err != nil {
		return p, fmt.Errorf("store this month's sealing key: %w", err)
	}
	return p, nil
}
