package tlspin

import (
	"errors"
	"net"
	"net/http"
	"strings"
)

// The token that a command derives from a node's home begins with OperatorPrefix. It travels in
// OperatorHeader, so that a node of an earlier release ignores it instead of refusing the request.
const (
	OperatorPrefix = "weir_operator."
	OperatorHeader = "Weir-Operator"
)

// Tokens maps node URLs to API tokens. The entry for "" applies to nodes without their own.
type Tokens map[string]string

// Add adds a token, from weir token create or an OpenID provider, for the given nodes or, if there
// are none, for all.
func (t *Tokens) Add(text string, nodes []string) error {
	text = strings.TrimSpace(strings.TrimPrefix(text, "\ufeff"))
	jwt := strings.HasPrefix(text, "ey") && strings.Count(text, ".") == 2
	if !jwt && !strings.HasPrefix(text, "weir_") || strings.ContainsAny(text, " \r\n") {
		return errors.New("this is not a token, which begins with weir_ or is a JWT")
	}
	if *t == nil {
		*t = Tokens{}
	}
	if len(nodes) == 0 {
		nodes = []string{""}
	}
	for _, n := range nodes {
		(*t)[strings.TrimRight(n, "/")] = text
	}
	return nil
}

// Authorize adds the node's token, if any, to a request. It refuses to send a token unencrypted to
// another machine.
func (t Tokens) Authorize(r *http.Request, node string) error {
	token, ok := t[node]
	if !ok {
		token = t[""]
	}
	if r == nil || token == "" {
		return nil
	}
	host := r.URL.Hostname()
	ip := net.ParseIP(host)
	if r.URL.Scheme != "https" && host != "localhost" && (ip == nil || !ip.IsLoopback()) {
		return errors.New("a token is sent to other machines only over https://")
	}
	if strings.HasPrefix(token, OperatorPrefix) {
		r.Header.Set(OperatorHeader, token)
	} else {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	return nil
}
