package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"weir/client/api"
	"weir/client/verify/comet"
)

// StateUnproven is the SQLSTATE for a node that has not proven its membership.
const StateUnproven = "08004"

const (
	// MaxMembershipAge is the age of the network's header beyond which it no longer shows who is in a
	// database.
	MaxMembershipAge = time.Minute
	// membershipTerm is how long a node is used before it must prove its membership again.
	membershipTerm = time.Minute
	membershipWait = 15 * time.Second
)

// Members verifies that nodes belong to the members or observers of one private database.
type Members struct {
	// Genesis is that of the network. It may be nil if Confirm is set.
	Genesis *comet.Genesis
	// Confirm, if set, authenticates a header of the network in place of the chain from Genesis.
	Confirm func(context.Context, *comet.Header) error

	first atomic.Pointer[comet.Hash] // of the database, whose name others can take after DROP
}

// ReadMembers returns the Members that trust a genesis file.
func ReadMembers(genesisFile string) (*Members, error) {
	text, err := os.ReadFile(genesisFile)
	if err != nil {
		return nil, fmt.Errorf("read the trust root: %w", err)
	}
	g, err := comet.ParseGenesis(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", genesisFile, err)
	}
	return &Members{Genesis: g}, nil
}

// Verify checks a node's answer to api.PathMembership at the time now.
func (v *Members) Verify(
	ctx context.Context, answer []byte, database, address string, now time.Time,
) error {
	m, err := comet.DecodeMembership(answer)
	if err == nil {
		err = m.Verify(database, address)
	}
	if err != nil {
		return err
	}
	top := &m.Network.Final.Header
	switch age := now.Sub(time.UnixMicro(top.Time.Micros())); {
	case !m.Database.BelongsTo(v.Genesis):
		err = errors.New("the database is of another network than the trusted one")
	case age > MaxMembershipAge:
		err = fmt.Errorf("its newest block is %s old", age.Round(time.Second))
	case v.Confirm != nil:
		err = v.Confirm(ctx, top)
	default:
		_, err = m.Network.Verify(&comet.Root{Genesis: v.Genesis})
	}
	if err != nil {
		return err
	}
	if v.first.CompareAndSwap(nil, &m.Database.Hash); *v.first.Load() != m.Database.Hash {
		return errors.New("the database has been dropped and created again: restart to use the new one")
	}
	return nil
}

// RequireMembers makes a client of a private database send requests only to nodes that prove their
// membership. Without it, such a client accepts only one URL, and takes that node's word. It is to
// be called before the first request.
func (c *Client) RequireMembers(v *Members) { c.members = v }

// Admit returns an error unless requests may be sent to the node at one of the client's URLs.
// The client calls it itself; it is exported for those who reach the node in another way.
func (c *Client) Admit(ctx context.Context, node string) error {
	if c.database == "" {
		return nil
	}
	if c.members == nil && len(c.nodes) > 1 {
		return &api.Error{
			Status: http.StatusBadRequest, SQLState: "22023",
			Message: "several nodes of a private database need a trust root, which shows whose they are",
			Hint: "Name only your organisation's node, or give the network's genesis.json: in " +
				"$WEIR_GENESIS to a command, and as trust to a gateway or a library.",
		}
	}
	node = strings.TrimRight(node, "/")
	if at, ok := c.admitted.Load(node); ok && time.Since(at.(time.Time)) < membershipTerm {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, membershipWait)
	defer cancel()
	path, asked := databasePath(c.database)+api.PathMembership, time.Now()
	address := addressOf(c.withoutDatabase(node))
	if c.members != nil {
		path += "?address=" + url.QueryEscape(address)
	}
	answer, err := c.anonymous(node).call(ctx, http.MethodGet, path, nil)
	if err == nil && c.members != nil {
		err = c.members.Verify(ctx, answer, c.database, address, time.Now())
	}
	if err == nil {
		c.admitted.Store(node, asked)
	} else if c.members != nil { // an unproven node's refusal must not end the search for another
		return unproven(fmt.Sprintf("%s has not proven that it is a member's node: %v", node, err))
	}
	return err
}

// unproven returns an error after which a later attempt may succeed, as when a node catches up.
func unproven(message string) error {
	return &api.Error{Status: http.StatusServiceUnavailable, SQLState: StateUnproven, Message: message}
}

// addressOf returns HOST:PORT of a node's URL, followed by its path behind a proxy.
func addressOf(node string) string {
	u, _ := url.Parse(node) // New has checked it
	port := cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	return net.JoinHostPort(strings.ToLower(u.Hostname()), port) + u.EscapedPath()
}

// present returns the node for the next request, and the value of c.next that selects it. It passes
// over those that Admit refuses.
func (c *Client) present(ctx context.Context) (node string, at uint32, _ error) {
	var reasons []string
	at = c.next.Load()
	for range c.nodes {
		node = c.nodes[int(at)%len(c.nodes)]
		err := c.Admit(ctx, node)
		if err == nil || c.members == nil || len(c.nodes) == 1 || ctx.Err() != nil {
			return node, at, err
		}
		reasons = append(reasons, strings.TrimSuffix(err.Error(), " (SQLSTATE "+StateUnproven+")"))
		c.next.CompareAndSwap(at, at+1)
		at++
	}
	return "", at, unproven(strings.Join(reasons, "; "))
}
