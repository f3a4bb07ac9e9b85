package remotesigner

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"strconv"
	"strings"

	"github.com/cometbft/cometbft/crypto"
	"github.com/cometbft/cometbft/crypto/ed25519"
	p2pconn "github.com/cometbft/cometbft/p2p/conn"
	"github.com/cometbft/cometbft/privval"
	"github.com/libp2p/go-libp2p/core/peer"
)

// Address is where a node listens for its signer.
type Address struct {
	scheme, at string
	signer     string // the only identity that may connect; empty: any
}

// ParseAddress parses unix://PATH, tcp://[SIGNER@]HOST:PORT or noise://SIGNER@IP:PORT. For tcp,
// SIGNER is the key with which the signer connects, or its node id, in hexadecimal.
func ParseAddress(text string) (Address, error) {
	scheme, at, ok := strings.Cut(text, "://")
	if !ok {
		scheme, at = "tcp", text
	}
	a := Address{scheme: scheme, at: at}
	switch {
	case scheme == "unix" && at != "":
		return a, nil
	case scheme == "noise":
		id, at, err := privval.ParseNoiseAddr(text)
		return Address{scheme, at, string(id)}, err
	case scheme == "tcp":
		if who, at, ok := strings.Cut(at, "@"); ok {
			id, err := hex.DecodeString(who)
			if len(id) == ed25519.PubKeySize {
				id = ed25519.PubKey(id).Address()
			}
			if err != nil || len(id) != crypto.AddressSize {
				return a, fmt.Errorf("the signer's identity %q must have 40 or 64 hexadecimal digits", who)
			}
			a.at, a.signer = at, string(id)
		}
		_, port, _ := net.SplitHostPort(a.at)
		if _, err := strconv.ParseUint(port, 10, 16); err == nil {
			return a, nil
		}
	}
	return a, fmt.Errorf("%q is not an address for a signer, such as tcp://SIGNER@10.0.0.7:26659 or "+
		"unix:///run/weir/signer.sock", text)
}

// Open reports whether anyone who can reach the address may pose as the signer.
func (a Address) Open() bool { return a.scheme == "tcp" && a.signer == "" }

func (a Address) listen(identity crypto.PrivKey) (net.Listener, error) {
	if a.scheme == "unix" {
		return listenUnix(a.at)
	}
	l, err := net.Listen("tcp", a.at)
	if err != nil || a.scheme == "tcp" {
		return l, err
	}
	secured, err := privval.NewNoiseListener(l, identity, []peer.ID{peer.ID(a.signer)})
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return secured, nil
}

// listenUnix listens on a socket for the owner and group, replacing one that a crash has left.
func listenUnix(path string) (net.Listener, error) {
	if info, err := os.Lstat(path); err == nil && info.Mode().Type() == fs.ModeSocket {
		if c, err := net.Dial("unix", path); err == nil {
			_ = c.Close() // it is in use, which Listen reports
		} else if err := os.Remove(path); err != nil {
			return nil, err
		}
	}
	l, err := net.Listen("unix", path)
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o660); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// secure encrypts and authenticates a connection, unless the listener has done so.
func (a Address) secure(c net.Conn, identity crypto.PrivKey) (net.Conn, error) {
	if a.scheme != "tcp" {
		return c, nil
	}
	secret, err := p2pconn.MakeSecretConnection(c, identity)
	if err != nil {
		return nil, fmt.Errorf("a connection failed its handshake: %w", err)
	}
	if key := secret.RemotePubKey(); !a.Open() && string(key.Address()) != a.signer {
		return nil, fmt.Errorf("a signer with identity %x was refused: priv_validator_laddr in "+
			"config.toml names another", key.Bytes())
	}
	return secret, nil
}
