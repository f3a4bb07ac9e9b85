package format

import "testing"

func TestCharsets(t *testing.T) {
	for _, c := range []struct{ name, in, want string }{
		{"latin1", "a\xe4", "aä"},
		{"ISO-8859-1", "\x81", "\u0081"},
		{"Win1252", "\x80", "€"},
		{"WIN1252", "\x81", `character with byte sequence 0x81 in encoding "WIN1252" has no ` +
			`equivalent in encoding "UTF8"`},
		{"UTF8", "ä", "ä"},
		{"Shift_JIS", "\x95\x5c", "表"},
		{"EUC_KR", "\xb0a", `invalid byte sequence for encoding "EUC_KR": 0xb0 0x61`},
		{"GB18030", "\x81\x30\x81", `invalid byte sequence for encoding "GB18030": 0x81 0x30 0x81`},
		{"GB18030", "\xfe\x39\xfe\x39", `character with byte sequence 0xfe 0x39 0xfe 0x39 in ` +
			`encoding "GB18030" has no equivalent in encoding "UTF8"`},
	} {
		code, _ := FindCharset(c.name)
		got, _, err := code.Decode([]byte(c.in), true)
		if err != nil {
			got = []byte(err.Msg)
		} else if back, err := code.Encode(nil, got); string(back) != c.in || err != nil {
			t.Errorf("%s %q: back comes %q, %v", c.name, c.in, back, err)
		}
		if string(got) != c.want {
			t.Errorf("%s %q: %q, not %q", c.name, c.in, got, c.want)
		}
	}
	latin1, _ := FindCharset("latin1")
	_, err := latin1.Encode(nil, []byte("ä€"))
	if want := `character with byte sequence 0xe2 0x82 0xac in encoding "UTF8" has no ` +
		`equivalent in encoding "LATIN1"`; err == nil || err.Msg != want {
		t.Errorf("%v, not %s", err, want)
	}
}
