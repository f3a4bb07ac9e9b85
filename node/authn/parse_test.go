package authn

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

// roundTrip checks that an entry parsed from a line is parsed identically from the file written for
// it.
func roundTrip[T any](f *testing.F, parse func(string) (T, error), text func(T) string) {
	f.Fuzz(func(t *testing.T, line string) {
		path := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(path, []byte(line), 0o600); err != nil {
			t.Fatal(err)
		}
		first, err := readFile(path, parse)
		if err != nil {
			return
		}
		if err := writeFile(path, "# head\n", first, text); err != nil {
			t.Fatal(err)
		}
		if second, err := readFile(path, parse); err != nil || !reflect.DeepEqual(first, second) {
			t.Errorf("%q: %+v, then %+v, %v", line, first, second, err)
		}
	})
}

const verifier = "SCRAM-SHA-256$4096:c2FsdHNhbHRzYWx0c2FsdA==$" +
	"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="

func FuzzPasswords(f *testing.F) {
	for _, line := range []string{
		"weir " + verifier, "weir|" + verifier, `"weir" "` + verifier + `"`, `"#x" ` + verifier,
		"an odd name " + verifier, "# comment", "weir md5abc", "weir SCRAM-SHA-256$0:x$y:z",
	} {
		f.Add(line)
	}
	roundTrip(f, parsePassword, password.text)
}

func FuzzClients(f *testing.F) {
	const key = "9C3E11F09C3E11F09C3E11F09C3E11F09C3E11F09C3E11F09C3E11F09C3E11F0"
	for _, line := range []string{key + " alice", key, key[1:] + " alice", key + "  an odd name "} {
		f.Add(line)
	}
	roundTrip(f, parseClient, Client.text)
}

func FuzzTokens(f *testing.F) {
	const key = "9C3E11F09C3E11F09C3E11F09C3E11F09C3E11F09C3E11F09C3E11F09C3E11F0"
	for _, line := range []string{
		`{"sha256": "` + key + `", "role": "alice"}`, `{"sha256": "9c", "role": "alice"}`, `{}`,
		`{"sha256": "` + key + `", "role": "a", "relations": ["t"]}`,
		`{"sha256": "` + key + `", "role": "a", "expires": "2030-01-02T03:04:05+01:00"}`,
		`{"sha256": "` + key + `", "role": "a", "relations": []}`,
	} {
		f.Add(line)
	}
	roundTrip(f, parseToken, Token.text)
}

func FuzzCustomers(f *testing.F) {
	f.Add(`{"role": "a", "key": "0123456789abcdef0123456789abcdef"}`)
	f.Add(`{"subject": "alpha/ada", "revoked": "2030-01-02T03:04:05Z"}`)
	roundTrip(f, parseCustomerEntry, customersFile.text)
}
