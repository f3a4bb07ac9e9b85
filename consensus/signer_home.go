package consensus

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	cmted25519 "github.com/cometbft/cometbft/crypto/ed25519"
	cmtjson "github.com/cometbft/cometbft/libs/json"
	"github.com/cometbft/cometbft/privval"

	"weir/consensus/remotesigner"
	"weir/internal/atomicfile"
)

// EncryptedKey is the name of the key file in config/ that holds an encrypted validator key.
const EncryptedKey = "validator_key"

// ValidatorKey is what config.toml and priv_validator_key.json say about a validator's key.
type ValidatorKey struct {
	Public  ed25519.PublicKey
	Private ed25519.PrivateKey // nil unless it is stored in plain text
	Signer  string             // where the node listens for a remote signer, or empty
	Open    bool               // anyone may connect there
}

// ReadValidatorKey describes the validator key of a home.
func ReadValidatorKey(home string) (ValidatorKey, error) {
	c, s, err := signerOf(home)
	if s == nil {
		return ValidatorKey{}, err
	}
	k := ValidatorKey{Public: s.key.PubKey.Bytes(), Signer: c.PrivValidatorListenAddr}
	if s.key.PrivKey != nil {
		k.Private = s.key.PrivKey.Bytes()
	}
	if k.Signer == "" {
		return k, nil
	}
	address, err := signerAddress(c)
	k.Open = address.Open()
	return k, err
}

// Encode returns the key in the format of priv_validator_key.json.
func (k ValidatorKey) Encode() ([]byte, error) {
	public := cmted25519.PubKey(k.Public)
	f := privval.FilePVKey{Address: public.Address(), PubKey: public}
	if k.Private != nil {
		f.PrivKey = cmted25519.PrivKey(k.Private)
	}
	return cmtjson.MarshalIndent(f, "", "  ")
}

// CheckSignerAddress verifies that only the signer could connect to an address.
func CheckSignerAddress(text string) error {
	a, err := remotesigner.ParseAddress(text)
	if err == nil && a.Open() {
		return fmt.Errorf("anyone could connect to %s: write tcp://SIGNER@HOST:PORT, where SIGNER is "+
			"what weir keys public prints for the signer's identity key", text)
	}
	return err
}

// CheckKeyChange fails if a home's validator key has signed anything, so that it cannot be
// replaced.
func CheckKeyChange(home string) error {
	_, s, err := signerOf(home)
	if err == nil && s.state.Signature != nil {
		return errors.New("this home has signed blocks with another key: a new key needs a new home")
	}
	return err
}

var signerSetting = regexp.MustCompile(`(?m)^[ \t]*priv_validator_laddr[ \t]*=[^\r\n]*`)

// WriteValidatorKey replaces a home's priv_validator_key.json and its setting for a remote signer.
// The caller must have stored the private key elsewhere.
func WriteValidatorKey(home string, k ValidatorKey) error {
	c, err := loadSettings(home)
	if err != nil {
		return err
	}
	if c.PrivValidatorListenAddr != k.Signer {
		path := filepath.Join(home, "config", "config.toml")
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		line := fmt.Appendf(nil, "priv_validator_laddr = %q", k.Signer)
		if signerSetting.Match(text) {
			text = signerSetting.ReplaceAllLiteral(text, line)
		} else {
			text = fmt.Appendf(nil, "%s\n%s", line, text)
		}
		if err := atomicfile.Write(path, text); err != nil {
			return err
		}
	}
	text, err := k.Encode()
	if err != nil {
		return err
	}
	path, err := filepath.EvalSymlinks(c.PrivValidatorKeyFile()) // or the plain key would remain
	if err != nil {
		return err
	}
	return atomicfile.Write(path, text)
}
