package main

import (
	"context"
	"net"
	"net/url"
	"strconv"
	"strings"

	"weir/client"
)

// openSession opens a session for a role on the first of the nodes that accepts it. A node is given
// either as the URL of its HTTP API, for which connect creates a client, or as
// postgres://host:port.
func openSession(
	ctx context.Context, nodes []string, role string, connect func(...string) (*client.Client, error),
) (s *sqlSession, err error) {
	for _, node := range nodes {
		var address string
		if address, err = locatePG(ctx, node, connect); err != nil {
			return nil, err
		}
		if s, err = dialSession(ctx, address, role); err == nil {
			return s, nil
		}
	}
	return nil, err
}

// locatePG returns the address of a node's PostgreSQL listener. It asks the node, and falls back to
// pgAddress for older releases.
func locatePG(
	ctx context.Context, node string, connect func(...string) (*client.Client, error),
) (string, error) {
	if u, err := url.Parse(node); err == nil && strings.HasPrefix(u.Scheme, "http") {
		c, err := connect(node)
		if err != nil {
			return "", err
		}
		defer c.Close()
		if st, err := c.Status(ctx); err == nil && st.SessionsPort > 0 {
			return net.JoinHostPort(u.Hostname(), strconv.Itoa(st.SessionsPort)), nil
		}
	}
	return pgAddress(node)
}
