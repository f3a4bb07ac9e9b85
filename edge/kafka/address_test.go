package kafka_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"weir/edge/kafka"
	"weir/edge/settings"
)

func parse(t *testing.T, text string) (*kafka.Address, error) {
	t.Helper()
	at, err := settings.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	a, err := kafka.Parse(at)
	if err != nil {
		return nil, err
	}
	if _, err := a.Flag("flag"); err != nil {
		return nil, err
	}
	return a, a.Done("flag")
}

// TestParse checks the parsing of valid addresses and the errors for invalid ones.
func TestParse(t *testing.T) {
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	long := strings.Repeat("t", 249)
	for text, want := range map[string]string{
		"kafka:a/t":             "a:9092 t",
		"kafka:a:1,[::1]:2,b/t": "a:1,[::1]:2,b:9092 t",
		"kafka:[::1]/t.x_-":     "[::1]:9092 t.x_-",
		"kafka:a/" + long:       "a:9092 " + long,
		"kafka:a/t?tls&sasl=SCRAM-SHA-512&user=u&password-file=" + password: "a:9092 t",

		"kafka:a/" + long + "t":        "up to 249",
		"kafka:a":                      "names no topic",
		"kafka:/t":                     "names no topic",
		"kafka:a,/t":                   "not a broker address",
		"kafka:a:/t":                   "not a broker address",
		"kafka:a/t t":                  "not a valid topic name",
		"kafka:a/t?flag=2":             "must be true or false",
		"kafka:a/t?tls&tls":            "set 2 times",
		"kafka:a/t?x":                  `no option "x": the options are ca, cert, extensions, flag`,
		"kafka:a/t?ca=x":               "need the option tls",
		"kafka:a/t?tls&ca=/none":       "option ca: ",
		"kafka:a/t?tls&ca=" + password: "no certificate",
		"kafka:a/t?tls&cert=x":         "used together",
		"kafka:a/t?user=u":             "need the option sasl",
		"kafka:a/t?sasl=plain":         "needs the options user and password-file",
		"kafka:a/t?scope=x":            "needs sasl=oauthbearer",
		"kafka:a/t?sasl=oauthbearer":   "either the option token-url",

		"kafka:a/t?sasl=oauthbearer&token-file=x&user=u":          "belongs to token-url",
		"kafka:a/t?sasl=oauthbearer&token-url=https://u:secret@h": "must not contain a user",

		"kafka:a/t?password=x":                              "password-file",
		"kafka:a/t?sasl=plain&password":                     "password-file",
		"kafka:a/t?sasl=x&user=u&password-file=" + password: "must be plain",
	} {
		a, err := parse(t, text)
		got := ""
		if err == nil {
			got = strings.Join(a.Brokers, ",") + " " + a.Topic
		} else {
			got = err.Error()
		}
		if got != want && (err == nil || !strings.Contains(got, want)) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
		if strings.Contains(got, "secret") {
			t.Errorf("%s tells the password", text)
		}
	}
	a, err := parse(t, "kafka:b/t")
	if err != nil || !slices.Equal(a.Brokers, []string{"b:9092"}) || len(a.Options()) == 0 {
		t.Error(a, err)
	}
}
