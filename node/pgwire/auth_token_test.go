package pgwire

import (
	"strings"
	"testing"
)

func FuzzOAuthBearer(f *testing.F) {
	f.Add("n,,\x01auth=Bearer abc\x01\x01")
	f.Add("n,,\x01auth=\x01\x01")
	f.Fuzz(func(t *testing.T, message string) {
		if token, _ := parseOAuthBearer(message); strings.Contains(token, "\x01") {
			t.Errorf("the token %q includes another field", token)
		}
	})
}
