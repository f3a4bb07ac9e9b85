package authn

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
)

// TestCommandsAtOnce checks that concurrent commands do not lose each other's changes.
func TestCommandsAtOnce(t *testing.T) {
	home := t.TempDir()
	if err := os.MkdirAll(filepath.Join(home, filepath.Dir(TokensFile)), 0o700); err != nil {
		t.Fatal(err)
	}
	_, first, err := CreateToken(home, Token{Role: "gone"})
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for i := range 20 {
		all.Go(func() {
			if _, _, err := CreateToken(home, Token{Role: fmt.Sprint("role", i)}); err != nil {
				t.Error(err)
			}
		})
	}
	all.Go(func() {
		if err := RevokeToken(home, first.ID()); err != nil {
			t.Error(err)
		}
	})
	all.Wait()
	left, err := Tokens(home)
	if err != nil || len(left) != 20 {
		t.Errorf("%d tokens, %v, want 20", len(left), err)
	}
	for _, one := range left {
		if one.Role == "gone" {
			t.Error("a token that was revoked is back")
		}
	}
}
