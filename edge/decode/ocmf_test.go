package decode_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/edge/record"
	"weir/edge/settings"
)

// Records from real meters decode to rows, unless a value has been altered.
func TestSignedRecords(t *testing.T) {
	data, err := os.ReadFile("../../testnet/demo/meters.txt")
	if err != nil {
		t.Fatal(err)
	}
	var key, keys, ebee string
	for line := range strings.Lines(string(data)) {
		if text, ok := strings.CutPrefix(line, "key "); ok {
			key = text
		}
		if strings.Contains(line, `"MS":"000033022620"`) && ebee == "" {
			ebee, keys = strings.TrimSpace(line), "# meters\n\n000033022620 "+key
		}
	}
	file := filepath.Join(t.TempDir(), "meters")
	if err := os.WriteFile(file, []byte(keys), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := build(t, "ocmf keys="+file, settings.Source{}, "record text not null, meter text, "+
		"card text, began timestamptz, began_kwh numeric, ended timestamptz")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ in, want string }{
		{ebee, ebee + "|000033022620|7bcf78ad|2021-08-25 08:01:04+00|7.753|null"},
		{strings.Replace(ebee, "7753", "7754", 1), "! meter 000033022620 has not signed this record: " +
			"it was altered, or another meter signed it"},
		{strings.Replace(ebee, `"MS":"0`, `"MS":"1`, 1), `! no public key of meter "100033022620": ` +
			"add it to the file of keys"},
		{"OCMF|{}", `! not a record of the form OCMF|{...}|{...}: "OCMF|{}"`},
	} {
		if got := row(t, s, record.Record{Body: []byte(c.in)}, 6); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.in, got, c.want)
		}
	}
	for columns, want := range map[string]string{
		"meter text":             "needs a column record",
		"record text, price int": "cannot fill column price",
	} {
		columns = strings.ReplaceAll(columns, " int", " integer")
		if _, err := build(t, "ocmf", settings.Source{}, columns); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", columns, err, want)
		}
	}
}
