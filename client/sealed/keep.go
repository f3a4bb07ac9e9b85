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

// Keep has the keys of writers, so that one key does for a month. A key of the month before is
// replaced: then only the recipients can open what it has sealed.
type Keep struct{ dir string }

// HomeKeep is what a home directory keeps. The folder need not exist yet.
func HomeKeep(home string) Keep { return Keep{filepath.Join(home, "sealed")} }

// Use is what a key is for: a writer of a network who seals for some readers.
type Use struct {
	Genesis      [sha256.Size]byte
	Role, Writer string
	To           []age.Recipient
}

// file is named by the hash of the use.
func (k Keep) file(u Use) string {
	parts := []string{hex.EncodeToString(u.Genesis[:]), u.Role, u.Writer}
	var to []string
	for _, r := range u.To {
		to = append(to, fmt.Sprint(r))
	}
	slices.Sort(to)
	text, _ := json.Marshal(append(parts, slices.Compact(to)...)) // strings, which always encode
	sum := sha256.Sum256(text)
	return filepath.Join(k.dir, hex.EncodeToString(sum[:16])+".json")
}

// Published is a key and the envelope that its recipients find.
type Published struct {
	*Key
	Envelope []byte
	File     string // where it is kept
}

// keptKey is the form of a key on disk; bytes are hexadecimal.
type keptKey struct {
	Month    string `json:"month"`
	Key      string `json:"key"`
	Envelope string `json:"envelope"`
}

// Key returns the key of a use for the month of now, a new one if there is none yet. The envelope
// is kept too: so its writer sees whether the network has another one.
func (k Keep) Key(u Use, now time.Time) (p Published, err error) {
	p.File = k.file(u)
	month := now.UTC().Format("2006-01")
	text, err := os.ReadFile(p.File)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return p, fmt.Errorf("read the key of the month: %w", err)
	}
	var kept keptKey
	if json.Unmarshal(text, &kept) == nil && kept.Month == month {
		secret, err1 := hex.DecodeString(kept.Key)
		envelope, err2 := hex.DecodeString(kept.Envelope)
		if err1 == nil && err2 == nil && len(secret) == KeySize {
			p.Key, p.Envelope = keyOf([KeySize]byte(secret)), envelope
			return p, nil
		}
	}
	p.Key = NewKey()
	if p.Envelope, err = p.Wrap(u.To); err != nil {
		return p, err
	}
	text, err = json.Marshal(keptKey{
		month, hex.EncodeToString(p.secret[:]), hex.EncodeToString(p.Envelope),
	})
	if err == nil {
		err = os.MkdirAll(k.dir, 0o700)
	}
	if err == nil {
		err = atomicfile.File(p.File, append(text, '\n'))
	}
	if err != nil {
		return p, fmt.Errorf("keep the key of the month: %w", err)
	}
	return p, nil
}
