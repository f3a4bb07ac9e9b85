package main

import (
	"path/filepath"
	"strings"
	"testing"

	"weir/node/authn"
)

func TestCertificateNamesTheService(t *testing.T) {
	dir := t.TempDir()
	weir := func(home string, args ...string) string {
		t.Helper()
		var out strings.Builder
		args = append(args, "--home", filepath.Join(dir, home))
		if run(t.Context(), args, strings.NewReader(""), &out, &out, assemble()) != 0 {
			t.Fatalf("%q: %s", args, &out)
		}
		return out.String()
	}
	const names = "alpha,alpha.default,alpha.default.svc"
	weir("founded", "org", "new", "--org", "alpha", "--address", "alpha-peers:26656", "--tls-name",
		"alpha.default", "-o", filepath.Join(dir, "alpha.json"))
	hint := "weir tls renew --tls-name alpha.default.svc\n"
	if out := weir("founded", "provision", "--tls", names); !strings.Contains(out, hint) {
		t.Errorf("no warning: %s", out)
	}
	weir("founded", strings.Fields(hint)[1:]...)
	weir("founded", "tls", "activate")
	weir("single", "init", "--chain-id", "readings")
	weir("single", "provision", "--tls", names)
	for _, home := range []string{"founded", "single"} {
		certs, err := authn.ReadCertificates(filepath.Join(dir, home, authn.CertFile))
		if err != nil {
			t.Fatal(err)
		}
		for name := range strings.SplitSeq(names+",localhost,::1", ",") {
			if err := certs[0].VerifyHostname(name); err != nil {
				t.Errorf("%s: %v", home, err)
			}
		}
	}
}
