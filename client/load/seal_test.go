package load_test

import (
	"fmt"
	"strings"
	"testing"

	"filippo.io/age"

	"weir/client/load"
	"weir/stream/value"
)

func TestColumnsOfANodeCannotDivertSealedValues(t *testing.T) {
	p := newFixture(t)
	//lint:ignore SA1019 the identities that Weir generates are X25519 keys
	reader, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	p.job.Home, p.job.Complete = t.TempDir(), true
	p.job.Seal = []load.Seal{
		{Column: "price", Type: value.Of(value.Bytea), To: []age.Recipient{reader.Recipient()}},
	}
	for i, c := range []struct {
		columns, file, text string
		refused             bool
	}{
		{`"Price" text`, "a.csv", "Price\nsecret\n", true},
		{`"Price" text`, "a.ndjson", `{"Price": "secret"}`, true},
		{`"meter;price" text`, "a.csv", "meter;price\nm;secret\n", true},
		{`ts timestamptz NOT NULL GENERATED ALWAYS AS (to_timestamp(length(price))) STORED,
			WATERMARK FOR ts AS ts`, "a.csv", "price\nsecret\n", true},
		{"n int GENERATED ALWAYS AS (length(price)) STORED", "a.csv", "Price\nsecret\n", false},
		{"price_band text", "a.csv", "price_band\nlow\n", false},
	} {
		p.job.Writer.Relation = fmt.Sprint("s", i)
		p.exec(fmt.Sprintf("CREATE STREAM s%d (price bytea, %s)", i, c.columns))
		p.write(c.file, c.text)
		_, err := p.job.Run(t.Context(), c.file)
		if (err != nil) != c.refused || err != nil && !strings.Contains(err.Error(), "clear text") {
			t.Errorf("%s, %s: %v", c.columns, c.file, err)
		}
	}
	p.job.File.NoHeader = true
	p.write("a.csv", "secret,low\n")
	_, err = p.job.Run(t.Context(), "a.csv")
	expect(t, fmt.Sprint(err), "--seal needs a header")
}
