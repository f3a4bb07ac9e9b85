package config_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"weir/node/config"
)

func TestOIDCAuditAndBackup(t *testing.T) {
	const text = `access = {}
oidc = { issuer = "https://a.example", client_id = "w", roles = [{claim="c", value="v", role="r"}] }
audit = { file = "x", files = 1 }
backup = { to = "s3://b/p", identity = "k", interval = "1s", keep = 0 }`
	c, err := config.Parse([]byte(text))
	if again, _ := config.Parse([]byte(c.Text())); err != nil || !reflect.DeepEqual(c, again) {
		t.Errorf("%v\n%s", err, c.Text())
	}
	for _, c := range [][3]string{
		{"https:", "http:", "https://"},
		{`"v"`, `""`, "rule 1"},
		{`"w"`, `""`, "client_id"},
		{"= 1 ", "= 0 ", "audit.files"},
		{"1s", "999ms", "at least 1s"},
		{`"k"`, `""`, "backup.identity"},
		{"= 0", "= -1", "backup.keep"},
	} {
		_, err := config.Parse([]byte(strings.Replace(text, c[0], c[1], 1)))
		if !strings.Contains(fmt.Sprint(err), c[2]) {
			t.Errorf("%q: %v", c, err)
		}
	}
}
