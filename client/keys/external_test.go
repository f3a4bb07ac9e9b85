package keys

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

func need(t *testing.T, programs ...string) {
	for _, p := range programs {
		if _, err := exec.LookPath(p); err != nil {
			t.Skip(err)
		}
	}
}

func shell(t *testing.T, script string) {
	t.Helper()
	if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// install puts a script first in PATH.
func install(t *testing.T, name, script string) {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script), 0o700))
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
}

func TestCommand(t *testing.T) {
	need(t, "sh", "openssl")
	t.Chdir(t.TempDir())
	t.Setenv(PassphraseVariable, "secret")
	shell(t, "for k in a b; do openssl genpkey -algorithm ed25519 -out $k; done")
	_, err := KeysIn(".").AddCommand(t.Context(), "k", Command{"test", "a"})
	wantError(t, err, "install weir-signer-test")
	const sign = "cat >m; openssl pkeyutl -sign -rawin -in m -inkey "
	install(t, "weir-signer-test", "[ $1 = sign ] || exec openssl pkey -in $2 -pubout\n"+sign+"$2")
	added, err := KeysIn(".").AddCommand(t.Context(), "k", Command{"test", "a"})
	must(t, err)
	k, err := LoadFile("k.json", "")
	must(t, err)
	first, err := added.Secret(t.Context())
	if second, _ := k.Secret(t.Context()); err != nil || !bytes.Equal(first, second) {
		t.Fatal("the secret changes", err)
	}
	for _, c := range []struct{ script, want, timeout string }{
		{sign + "a | openssl base64", "", ""},
		{sign + "a | od -An -vtx1", "", ""},
		{sign + "b", "another key", ""},
		{"echo denied$" + PassphraseVariable + " >&2; exit 3", `(exit status 3): "denied"`, ""},
		{fmt.Sprintf("head -c %d /dev/zero", maxOutputBytes), "no signature", ""},
		{fmt.Sprintf("head -c %d /dev/zero", maxOutputBytes+1), "limit of 1048576", ""},
		{"sleep 600; true", "did not answer within 50ms", "50ms"},
		{"true", "must be a duration", "5"},
		{sign + "a", "", ""},
	} {
		install(t, "weir-signer-test", c.script)
		t.Setenv(timeoutVariable, c.timeout)
		if err := k.Check(t.Context()); c.want == "" {
			must(t, err)
		} else {
			wantError(t, err, c.want)
		}
	}
}

// softHSM returns keys with a key k in a new token, and a count of the logins since. SoftHSM never
// locks, so $FLAGS is added to the flags that it reports.
func softHSM(t *testing.T) (ks Keys, logins func() int) {
	const module = "/usr/lib/softhsm/libsofthsm2.so"
	need(t, "softhsm2-util", tokenTool)
	if _, err := os.Stat(module); err != nil {
		t.Skip(err)
	}
	t.Chdir(t.TempDir())
	t.Setenv("SOFTHSM2_CONF", "conf")
	t.Setenv(PINVariable, "right-pin")
	shell(t, `mkdir tokens; echo "directories.tokendir = $PWD/tokens" >conf
		softhsm2-util --init-token --free --label weir --pin right-pin --so-pin 12345678
		for id in 01 02; do pkcs11-tool --module `+module+` --token-label weir --pin right-pin \
			--keypairgen --key-type EC:edwards25519 --id $id; done
		softhsm2-util --init-token --free --label weir2 --pin other-pin --so-pin 12345678`)
	ks = KeysIn("keys")
	_, err := ks.AddToken(t.Context(), "k", Token{module, "wei", []byte{2}})
	wantError(t, err, "not present")
	_, err = ks.AddToken(t.Context(), "k", Token{module, "weir", []byte{3}})
	wantError(t, err, "public key 03")
	_, err = ks.AddToken(t.Context(), "k", Token{module, "weir", []byte{2}})
	must(t, err)
	tool, _ := exec.LookPath(tokenTool)
	install(t, tokenTool, `echo "$@" >>calls; [ $3 = --list-slots ] || exec `+tool+` "$@"
		`+tool+` "$@" | sed "s/login required/&, $FLAGS/"`)
	return ks, func() int {
		calls, _ := os.ReadFile("calls")
		if strings.Contains(string(calls), "right-pin") {
			t.Error("the PIN is an argument")
		}
		return strings.Count(string(calls), "--pin")
	}
}

func TestToken(t *testing.T) {
	ks, _ := softHSM(t)
	k, err := ks.Load("k")
	must(t, err)
	shell(t, "mv tokens away; mkdir tokens")
	wantError(t, k.Check(t.Context()), "not present")
	shell(t, "rmdir tokens; mv away tokens")
	_, err = k.Sign(t.Context(), make([]byte, maxTokenMessage))
	must(t, err)
	_, err = k.Sign(t.Context(), make([]byte, maxTokenMessage+1))
	wantError(t, err, "at most 1024")
}

func TestAWrongPINIsTriedOnce(t *testing.T) {
	ks, logins := softHSM(t)
	for range 3 { // a service that restarts
		k, err := ks.WithSecret("wrong-pin").Load("k")
		must(t, err)
		var all sync.WaitGroup
		for range 4 {
			all.Go(func() {
				if err := k.Check(t.Context()); !errors.Is(err, ErrPIN) {
					t.Error(err)
				}
			})
		}
		all.Wait()
	}
	for _, flag := range []string{"final user PIN try", "user PIN locked"} {
		t.Setenv("FLAGS", flag)
		wantError(t, ks.Check(t.Context(), "k"), "lock")
	}
	if n := logins(); n != 1 {
		t.Fatalf("%d logins", n)
	}
	t.Setenv("FLAGS", "")
	must(t, ks.Check(t.Context(), "k"))
	k, err := ks.Load("k")
	must(t, err)
	must(t, k.Check(t.Context()))
}
