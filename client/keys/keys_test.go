package keys

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func init() { workFactor = 10 }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want an error with %q", err, text)
	}
}

func TestEncrypt(t *testing.T) {
	ks := KeysIn(t.TempDir())
	k, err := ks.Create("a")
	must(t, err)
	must(t, ks.Encrypt(k, "sésame "))
	text, err := os.ReadFile(filepath.Join(ks.dir, "a.json"))
	if must(t, err); bytes.Contains(text, []byte(plainFile(k).Private.String())) {
		t.Fatal("the file has the seed")
	}
	if info, err := ks.Describe("a"); err != nil || info.Protection != Encrypted {
		t.Fatal(info, err)
	}
	_, err = ks.Load("a")
	wantError(t, err, PassphraseVariable)
	if _, err = ks.WithSecret("sésame").Load("a"); !errors.Is(err, ErrPassphrase) {
		t.Fatal(err)
	}
	file := filepath.Join(ks.dir, "passphrase")
	must(t, os.WriteFile(file, []byte("\ufeffsésame \r\n"), 0o600))
	t.Setenv(PassphraseVariable+"_FILE", file)
	loaded, err := ks.Load("a")
	if must(t, err); !loaded.Private.Equal(k.Private) {
		t.Fatal("it is another key")
	}
	other, _ := GenerateKey("a")
	wantError(t, ks.Encrypt(other, "x"), "another key")
	f, _ := ks.read("a")
	f.Public = other.Public()
	_, err = ks.open("a", f, false)
	wantError(t, err, "does not match")
	workFactor--
	_, err = ks.Load("a")
	workFactor++
	wantError(t, err, "work factor")
	must(t, ks.Decrypt(loaded))
	_, err = ks.WithSecret("unused").Load("a")
	must(t, err)
}

func TestFromSigner(t *testing.T) {
	plain, _ := GenerateKey("a")
	k, err := FromSigner("a", plain.Private)
	must(t, err)
	must(t, k.Check(t.Context()))
	wantError(t, KeysIn(t.TempDir()).Save(k), "no private key")
}

func TestAKeyFileNamesOnlyInstalledCode(t *testing.T) {
	ks := KeysIn(t.TempDir()).WithSecret("1234")
	module := filepath.Join(ks.dir, "module.so")
	load := func(f keyFile) error {
		f.Type, f.Public = keyType, make([]byte, 32)
		must(t, os.WriteFile(filepath.Join(ks.dir, "a.json"), f.encode(), 0o600))
		_, err := ks.Load("a")
		return err
	}
	wantError(t, load(keyFile{Command: &Command{"x/../run", "id"}}), "not the name")
	wantError(t, load(keyFile{Command: &Command{"kms", "--option"}}), "key id")
	wantError(t, load(keyFile{Command: &Command{"kms", "a;b"}}), "key id")
	wantError(t, load(keyFile{Token: &Token{"/usr/lib/../.." + module, "t", []byte{1}}}), "absolute")
	wantError(t, load(keyFile{Token: &Token{module, "t", []byte{1}}}), modulesVariable)
	t.Setenv(modulesVariable, module)
	must(t, load(keyFile{Token: &Token{module, "t", []byte{1}}}))
}

func FuzzParse(f *testing.F) {
	k, _ := GenerateKey("a")
	f.Add(plainFile(k).encode())
	f.Add((&keyFile{Type: keyType, Public: k.Public(), Command: &Command{"a", "b"}}).encode())
	f.Add([]byte(k.Public().String()))
	f.Add([]byte("Slot 0 (0x1): x\n  token label : weir\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		parseSlots(string(text))
		if public, err := ParsePublic(text); err == nil && len(public) != 32 {
			t.Fatalf("a key of %d bytes", len(public))
		}
		if file, err := parseFile("a", text); err == nil {
			_, err = parseFile("a", file.encode())
			must(t, err)
		}
	})
}
