package consensus

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/p2p/conn"
)

// identifyWait is the timeout of Identify.
const identifyWait = 3 * time.Second

// Identify returns the id of the node that listens at HOST:PORT. It performs the handshake with
// which every peer connection starts, using a throwaway key, so the remote node does not learn who
// is asking.
func Identify(ctx context.Context, address string) (id string, err error) {
	ctx, cancel := context.WithTimeout(ctx, identifyWait)
	defer cancel()
	c, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return "", fmt.Errorf("consensus: %w", err)
	}
	defer c.Close()
	if err := c.SetDeadline(time.Now().Add(identifyWait)); err != nil {
		return "", fmt.Errorf("consensus: %w", err)
	}
	sc, err := conn.MakeSecretConnection(c, ed25519.GenPrivKey())
	if err != nil {
		return "", fmt.Errorf("consensus: %s does not answer as a node: %w", address, err)
	}
	return string(p2p.PubKeyToID(sc.RemotePubKey())), nil
}
