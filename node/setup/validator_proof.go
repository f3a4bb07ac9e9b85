package setup

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"weir/app/members"
	"weir/app/tx"
	"weir/client/keys"
	"weir/consensus"
	"weir/internal/atomicfile"
	"weir/node/home"
)

// ProofFile holds the proof of possession of a validator key that a home does not have. It is
// signed in advance, because it is a vote for the chain ID/ready, and tmkms accepts no such chain
// id.
const ProofFile = "config/validator_proof"

// proofBytes returns the readiness vote for height 0, which is valid at any height.
func proofBytes(d tx.Domain, org string) []byte {
	return consensus.ReadyBytes(d.ChainID+members.ReadyChain, 0, members.ReadyHash(d, org))
}

// SignProof returns the proof that an organisation of a network has a validator key.
func SignProof(ctx context.Context, key *keys.Key, d tx.Domain, org string) ([]byte, error) {
	return key.Sign(ctx, proofBytes(d, org))
}

func storeProof(ctx context.Context, dir, org string, key ed25519.PrivateKey) error {
	g, err := home.ReadGenesis(dir)
	if err != nil {
		return fmt.Errorf("run weir found or weir join first, since the key must sign for the network "+
			"before it leaves: %w", err)
	}
	if org = cmp.Or(org, Owner(dir)); org == "" {
		return errors.New("the node belongs to no founder: name its organisation with --org")
	}
	proof, err := SignProof(ctx, &keys.Key{Private: key}, g.Domain, org)
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, ProofFile), fmt.Appendf(nil, "%x\n", proof))
}

// Proof returns a home's public validator key and its proof of possession, for height 0.
func Proof(
	ctx context.Context, dir string, d tx.Domain, org string,
) (public, proof []byte, err error) {
	k, err := LoadValidatorKey(dir)
	if err != nil {
		return nil, nil, err
	}
	if k.Private != nil {
		proof, err = SignProof(ctx, &keys.Key{Private: k.Private}, d, org)
		return k.Public, proof, err
	}
	path := filepath.Join(dir, ProofFile)
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, err
	}
	proof, _ = hex.DecodeString(strings.Trim(string(text), textPadding))
	if !ed25519.Verify(k.Public, proofBytes(d, org), proof) {
		return nil, nil, fmt.Errorf("%s holds no proof that %s has the key %x in this network: run weir "+
			"validator prove where the key is, and save its output there", path, org, []byte(k.Public))
	}
	return k.Public, proof, nil
}

// textPadding is what editors put around a line.
const textPadding = "\ufeff \t\r\n"

// LoadSignerKey reads a priv_validator_key.json, a softsign key of tmkms, or any key file of Weir.
func LoadSignerKey(path string) (*keys.Key, error) {
	text, err := readFile(path)
	if err != nil {
		return nil, err
	}
	if private := parseSignerKey(text); private != nil {
		return &keys.Key{Private: private}, nil
	}
	return keys.LoadFile(path, "")
}

// parseSignerKey decodes a key of CometBFT or tmkms, or returns nil.
func parseSignerKey(text []byte) ed25519.PrivateKey {
	text = bytes.Trim(text, textPadding)
	var comet struct {
		Key struct{ Value string } `json:"priv_key"`
	}
	if json.Unmarshal(text, &comet) == nil {
		text = []byte(comet.Key.Value)
	}
	b, err := base64.StdEncoding.DecodeString(string(text))
	if err != nil || len(b) < ed25519.SeedSize {
		return nil
	}
	key := ed25519.NewKeyFromSeed(b[:ed25519.SeedSize])
	if len(b) > ed25519.SeedSize && !bytes.Equal(key, b) {
		return nil
	}
	return key
}
