package load

import (
	"fmt"
	"strings"
	"testing"
)

func TestStatement(t *testing.T) {
	for text, want := range map[string]string{
		"id,ZIP code,Zähler,order,kWh\n1,01234,a,x,\"1,250.5\"\n": "id bigint, zip_code text, " +
			"zähler text, \"order\" text, kwh numeric",
		"Zahlungsempfänger*in;Betrag (€);Gläubiger-ID;1. Rate;Preis €;Preis $\nx;1,50;a;2;3;4\n": "" +
			"zahlungsempfänger_in text, betrag numeric, gläubiger_id text, _1_rate bigint, " +
			"\"Preis €\" bigint, \"Preis $\" bigint",
		"a,b,c\n1,true,2026-01-31\n2,false,\n": "a bigint, b boolean, c date",
		"a,b\n1,2026-01-31T10:00:00Z\n2,2026-01-30T10:00:00Z\n": "a bigint, b timestamptz " +
			"-- no watermark: to close windows, use --watermark \"b=5 minutes\"",
		"from,to\n2026-01-31 10:00,2026-01-31 11:00\n": "\"from\" timestamp, \"to\" timestamp " +
			"-- no watermark",
		"a,b\n1,2\n2,x\n3,4\n":             "a bigint, b text -- b is text because of \"x\" in line 3",
		"Title;;\na;b\n1,5;1e10\n":         "a numeric, b numeric",
		"a;b\n;1\n;99999999999999999999\n": "a text, b numeric -- a is text",
	} {
		cols, err := Describe(strings.NewReader(text), FileConfig{})
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		sql, notes, err := streamStatement("s", cols, "")
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(strings.Fields(sql), " ")
		got = strings.TrimSuffix(strings.TrimPrefix(got, "CREATE STREAM s ( "), " )")
		if len(notes) > 0 {
			got += " -- " + notes[0]
		}
		if !strings.HasPrefix(got, want) || len(notes) == 0 && got != want {
			t.Errorf("%q: %s\nnot %s", text, got, want)
		}
	}
}

func TestWatermarkFlag(t *testing.T) {
	cols, err := Describe(strings.NewReader("n,At,end\n1,2026-01-31 10:00,\n"+
		"2,2026-01-31 10:00,2026-01-31 11:00\n"), FileConfig{})
	if err != nil {
		t.Fatal(err)
	}
	for flag, want := range map[string]string{
		"At=1 day": "WATERMARK FOR at AS at - INTERVAL '1 day'", "at": "a column and a delay",
		"n=1 day": `no column "n" of timestamps`, "end=1 day": "no value in some rows",
	} {
		sql, _, err := streamStatement("s", cols, flag)
		if !strings.Contains(fmt.Sprint(sql, err), want) {
			t.Errorf("%s: %s, %v", flag, sql, err)
		}
	}
}
