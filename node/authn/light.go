package authn

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"weir/internal/atomicfile"
	"weir/node/config"
)

// LightPasswordFile holds the password of a home's light nodes, which is also their bearer token.
const LightPasswordFile = "light/password"

// OpenLight returns the authenticator of a light node, and generates LightPasswordFile if there is
// none. It ignores the credentials of a full node in the same home: those are for single roles,
// whereas any client of a light node can use its token, key and opened columns.
func OpenLight(home string, log *slog.Logger) (*Authenticator, error) {
	path := filepath.Join(home, LightPasswordFile)
	if err := createLightPassword(path); err != nil {
		return nil, fmt.Errorf("create the password of the light node: %w", err)
	}
	if _, err := readFile(path, parseLightToken); err != nil {
		return nil, err
	}
	d, err := Open(filepath.Dir(path), new(config.Access), log) // that directory has no credentials
	if err != nil {
		return nil, err
	}
	d.tokens = lineFile(home, LightPasswordFile, parseLightToken, log)
	d.passwords = lineFile(home, LightPasswordFile, func(line string) (password, error) {
		if _, err := parseLightToken(line); err != nil {
			return password{}, err
		}
		return verifierOf(anyRole, line)
	}, log)
	d.tokenHint = "Send the contents of " + LightPasswordFile + " in the light node's home"
	return d, nil
}

func createLightPassword(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	unlock, err := atomicfile.Lock(filepath.Dir(path)) // light nodes can share a home
	if err != nil {
		return err
	}
	defer unlock()
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return atomicfile.Write(path, []byte(newToken()+"\n"))
}

func parseLightToken(line string) (Token, error) {
	digest, ok := digestOf(line)
	if !ok {
		return Token{}, errors.New("this is not weir_ and 32 bytes in base64url: " +
			"delete the file to have a password generated")
	}
	return Token{Digest: digest}, nil
}
