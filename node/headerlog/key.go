package headerlog

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"weir/client/witness"
	"weir/internal/atomicfile"
)

// Files in a node's home.
const (
	PolicyFile     = "config/witness.policy"
	keyFile        = "config/witness.key" // the private key, then the public one
	checkpointFile = "data/witness.checkpoint"
)

// Init returns the public key with which a node signs the checkpoints of a log, and creates the key
// if the home has none.
func Init(home string, o witness.Origin) (public string, err error) {
	path := filepath.Join(home, keyFile)
	key, public, err := readKey(home)
	if err == nil && key.Name() != o.String() {
		err = fmt.Errorf("%s is the key of the log %s: delete it to start %s", path, key.Name(), o)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return public, err
	}
	private, public, err := note.GenerateKey(rand.Reader, o.String())
	if err == nil {
		_, err = note.NewSigner(private)
	}
	if err != nil {
		return "", fmt.Errorf("%q cannot be the name of a log: %w", o, err)
	}
	return public, atomicfile.Write(path, []byte(private+"\n"+public+"\n"))
}

func readKey(home string) (key note.Signer, public string, err error) {
	text, err := os.ReadFile(filepath.Join(home, keyFile))
	if err != nil {
		return nil, "", fmt.Errorf("read the log's key, which weir witness init creates: %w", err)
	}
	if fields := strings.Fields(string(text)); len(fields) == 2 {
		if key, err = note.NewSigner(fields[0]); err == nil {
			return key, fields[1], nil
		}
	}
	return nil, "", fmt.Errorf("%s is damaged", filepath.Join(home, keyFile))
}

// LastCosigned returns the newest checkpoint of a home, if it satisfies the home's policy.
func LastCosigned(home string) (*witness.Policy, *witness.Checkpoint, error) {
	policy, err := witness.ReadPolicy(filepath.Join(home, PolicyFile))
	if err != nil {
		return nil, nil, err
	}
	signed, err := os.ReadFile(filepath.Join(home, checkpointFile))
	if err != nil {
		return policy, nil, fmt.Errorf("no checkpoint has been cosigned: %w", err)
	}
	c, err := policy.Open(signed)
	return policy, c, err
}
