package config

import (
	"fmt"
	"net/url"
	"strings"
)

// CheckOrigins returns an error unless each origin is written as browsers send it, since they are
// compared as text. There is no wildcard: it would let every web site act as a local client.
func CheckOrigins(origins []string) error {
	for _, origin := range origins {
		u, err := url.Parse(origin)
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" ||
			strings.ContainsFunc(u.Host, func(c rune) bool { return c == '*' || c > '~' }) {
			return fmt.Errorf("origin %q must be a scheme, an ASCII host name and an optional port, "+
				"such as http://localhost:5173, without wildcards", origin)
		}
		defaultPort := map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
		host := strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(u.Host), defaultPort), ":")
		if sent := u.Scheme + "://" + host; sent != origin {
			return fmt.Errorf("origin %q must be written as browsers send it: %s", origin, sent)
		}
	}
	return nil
}
