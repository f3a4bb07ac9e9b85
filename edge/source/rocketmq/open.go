package rocketmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"weir/edge/settings"
	"weir/edge/source"
)

// defaultPort is the default port of a name server.
const defaultPort = "9876"

// Open implements source.Open for rocketmq:NAMESERVER,.../TOPIC.
func Open(
	_ context.Context, s *settings.Source, at settings.Address, env source.Env,
) (*source.Instance, error) {
	err := at.Only("accept-gap", "access-key", "anew", "group", "secret-file", "since")
	if err != nil {
		return nil, err
	}
	servers, name, _ := strings.Cut(at.Target, "/")
	if servers == "" || name == "" || strings.ContainsFunc(name, invalidInTopic) {
		return nil, fmt.Errorf("%q names no topic: write rocketmq:nameserver1:9876/topic", at.Target)
	}
	t := &topic{
		name: name, source: s.Name, log: env.Log,
		group: cmp.Or(at.Options.Get("group"), "weir-"+s.Name),
		anew:  at.Options.Get("anew"),
	}
	for server := range strings.SplitSeq(servers, ",") {
		if _, _, err := net.SplitHostPort(server); err != nil {
			server = net.JoinHostPort(strings.Trim(server, "[]"), defaultPort)
		}
		t.servers = append(t.servers, server)
	}
	switch value := at.Options.Get("accept-gap"); {
	case at.Options.Has("accept-gap") && (value == "" || value == "true"):
		t.acceptGap = true
	case value != "" && value != "false":
		return nil, fmt.Errorf("option accept-gap is %q, but it must be true or false", value)
	}
	if since := at.Options.Get("since"); since != "" {
		if t.since, err = time.Parse(time.RFC3339, since); err != nil {
			return nil, fmt.Errorf("option since is %q, but it must be a time such as "+
				"2026-03-01T00:00:00Z", since)
		}
	}
	t.login, err = readLogin(at.Options.Get("access-key"), at.Options.Get("secret-file"))
	return &source.Instance{Find: t.find, Close: t.close, Lossy: t.acceptGap}, err
}

// invalidInTopic reports whether r is not allowed in a topic name.
func invalidInTopic(r rune) bool {
	return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') &&
		!strings.ContainsRune("%|_-", r)
}

// readLogin reads the credentials. The secret must be in a separate file, because settings are
// displayed and copied.
func readLogin(key, file string) (*login, error) {
	if key == "" && file == "" {
		return nil, nil
	}
	if key == "" || file == "" {
		return nil, errors.New("options access-key and secret-file must be used together")
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("option secret-file: %w", err)
	}
	return &login{key, []byte(strings.TrimRight(string(text), "\r\n"))}, nil
}
