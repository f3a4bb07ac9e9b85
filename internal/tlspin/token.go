package tlspin

import (
	"errors"
	"net"
	"net/http"
	"strings"
)

// Tokens are what nodes are shown, by their URLs; that of "" is for those that have none.
type Tokens map[string]string

// Add reads what weir token create prints, for some nodes or for all.
func (t *Tokens) Add(text string, nodes []string) error {
	text = strings.TrimSpace(text)
	if !strings.HasPrefix(text, "weir_") || strings.ContainsAny(text, " \r\n") {
		return errors.New("this is not a token, which begins with weir_")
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

// Authorize adds its token to a request to a node, if there is one, and refuses to send it in the
// clear to another machine.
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
	r.Header.Set("Authorization", "Bearer "+token)
	return nil
}
