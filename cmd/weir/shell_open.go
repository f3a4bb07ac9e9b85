package main

import (
	"context"
	"net"
	"net/url"
	"strconv"
	"strings"

	"weir/client"
)

// openShell opens a session for a role with the first of some nodes that has one. They are named by
// the URLs of their HTTP APIs, which connect makes clients of, or as postgres://host:port.
func openShell(
	ctx context.Context, nodes []string, role string, connect func(...string) (*client.Client, error),
) (s *Session, err error) {
	for _, node := range nodes {
		var address string
		if address, err = locate(ctx, node, connect); err != nil {
			return nil, err
		}
		if s, err = Connect(ctx, address, role); err == nil {
			return s, nil
		}
	}
	return nil, err
}

// locate is where a node takes sessions. It says so itself, but for older releases.
func locate(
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
	return Address(node)
}
