package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestCustomersNeedTheirSections(t *testing.T) {
	const tls = "tls = { cert = 'c', key = 'k' }\n"
	for text, want := range map[string]string{
		"customers = { role = 'r' }":                                     "a claim or a ca",
		"customers = { claim = 'sub' }":                                  "needs a role",
		"customers = { role = 'r', claim = 'sub' }":                      "needs oidc.issuer",
		"customers = { role = 'r', ca = 'ca' }":                          "needs tls.cert",
		tls + "customers = { role = 'r', ca = 'ca', name_field = 'cn' }": "must be common_name",
	} {
		if _, err := Parse([]byte(text)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
	c, err := Parse([]byte(tls + "customers = { role = 'r', ca = 'ca', name_field = 'uri' }"))
	if err != nil {
		t.Fatal(err)
	}
	if again, err := Parse([]byte(c.Text())); err != nil || again.Customers != c.Customers {
		t.Errorf("the section does not survive being written: %v", err)
	}
}
