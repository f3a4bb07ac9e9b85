package keys

import (
	"errors"
	"fmt"
	"os"
	"strings"
)

// The environment variables that hold secrets. With the suffix _FILE, each names a file instead.
const (
	PassphraseVariable    = "WEIR_KEY_PASSPHRASE"
	NewPassphraseVariable = "WEIR_KEY_NEW_PASSPHRASE"
	PINVariable           = "WEIR_PKCS11_PIN"
)

// Prompt, if set, asks the user for a secret that the environment does not provide. A program sets
// it before it loads any key.
var Prompt func(question string) (string, error)

// WithSecret returns the same keys, with a passphrase or PIN that overrides the environment's.
func (ks Keys) WithSecret(secret string) Keys {
	ks.given = &secret
	return ks
}

// secret returns a passphrase or PIN, and whether the user has just typed it.
func (ks Keys) secret(variable, what string) (secret string, typed bool, err error) {
	switch file := os.Getenv(variable + "_FILE"); {
	case ks.given != nil:
		secret = *ks.given
	case file != "":
		text, err := os.ReadFile(file)
		if err != nil { // without the path, which may be the secret in the wrong variable
			return "", false, fmt.Errorf("read the file in %s_FILE: %w", variable, errors.Unwrap(err))
		}
		secret = strings.TrimRight(strings.TrimPrefix(string(text), byteOrderMark), "\r\n")
	case os.Getenv(variable) != "":
		secret = strings.TrimRight(os.Getenv(variable), "\r\n")
	default:
		if typed = Prompt != nil; typed {
			secret, err = Prompt("Enter " + what + ": ")
		}
		if !typed || err != nil {
			return "", false, fmt.Errorf("%s is required: type it at a terminal, or set %s_FILE or %[2]s",
				what, variable)
		}
	}
	if secret == "" {
		return "", false, fmt.Errorf("%s is empty", what)
	}
	return secret, typed, nil
}

// ChoosePassphrase returns the passphrase in an environment variable, or else asks for one twice.
func ChoosePassphrase(variable string) (string, error) {
	first, typed, err := Keys{}.secret(variable, "a new passphrase")
	if err != nil || !typed {
		return first, err
	}
	if again, err := Prompt("Enter it again: "); err != nil || again != first {
		return "", errors.New("the passphrases differ: nothing was changed")
	}
	return first, nil
}
