package kafka_test

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"weir/edge/queuetest"
)

// token returns an unsigned JWT, which the broker's validator accepts until it expires.
func token(lifetime time.Duration) string {
	now := time.Now()
	claims := fmt.Appendf(nil, `{"sub":"weir","iat":%d,"exp":%d}`, now.Add(-2*time.Hour).Unix(),
		now.Add(lifetime).Unix())
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(`{"alg":"none"}`)) + "." + encode(claims) + "."
}

// serveTLS starts a server, and returns its URL and the path of its certificate.
func serveTLS(t *testing.T, handler http.HandlerFunc) (url, ca string) {
	t.Helper()
	s := httptest.NewTLSServer(handler)
	t.Cleanup(s.Close)
	return s.URL, writeFile(t,
		string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})))
}

func TestFailedOrMissingLoginSaysSo(t *testing.T) {
	k := queuetest.StartKafka(t)
	t.Parallel()
	k.Topic(t, "secured", 1, nil)
	produce(t, k.Client(t), "secured", `{"n": 1}`)
	var up atomic.Bool
	url, ca := serveTLS(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch user, password, _ := r.BasicAuth(); {
		case r.URL.Path == "/late" && !up.Load():
			w.WriteHeader(http.StatusServiceUnavailable)
		case user != "weir" || password != "secret" || r.FormValue("scope") != "a b" ||
			r.FormValue("grant_type") != "client_credentials":
			w.WriteHeader(http.StatusUnauthorized)
			fmt.Fprint(w, `{"error": "invalid_client"}`)
		default:
			fmt.Fprintf(w, `{"access_token": %q, "expires_in": 3600}`, token(time.Hour))
		}
	})
	right, wrong := writeFile(t, "secret\n"), writeFile(t, "mistaken")
	endpoint := "&sasl=oauthbearer&scope=a,b&user=weir&token-ca=" + ca + "&token-url=" + url
	file := "&sasl=oauthbearer&extensions=cluster:one&token-file="
	cases := []struct{ name, options, problem string }{
		{"missing", "", "requires a login: add the options sasl"},
		{"password", "&sasl=plain&user=weir&password-file=" + wrong, "sasl, user and password-file"},
		{"mechanism", "&sasl=scram-sha-256&user=weir&password-file=" + right, "UNSUPPORTED_SASL"},
		{"expired", file + writeFile(t, token(-time.Hour)), "the broker rejected the token"},
		{"client", endpoint + "&password-file=" + wrong, `401 "invalid_client"`},
		{"late", endpoint + "/late&password-file=" + right, "cannot get a token"},
		{"endpoint", endpoint + "&password-file=" + right, ""},
		{"file", file + writeFile(t, token(time.Hour)+"\n"), ""},
	}
	n, sources, streams := startNetwork(t), "", ""
	for _, c := range cases {
		streams += "CREATE STREAM " + c.name + " (n int);"
		sources += sourceOf(c.name, k.Secure+"/secured?tls&ca="+k.CA+c.options, "json")
	}
	n.query(t, streams)
	g := n.run(t, sources)
	for _, c := range cases {
		if c.problem == "" {
			n.awaitPosition(t, c.name, 1)
		} else {
			g.awaitProblem(t, c.name, c.problem)
		}
	}
	up.Store(true)
	n.awaitPosition(t, "late", 1)
	if log := g.log(); strings.Contains(log, "mistaken") || strings.Contains(log, "eyJ") {
		t.Errorf("the log shows a secret: %s", log)
	}
}
