package pgcatalog

import "testing"

func TestRewritesLeaveLiteralsUnchanged(t *testing.T) {
	const text = `INSERT INTO log ("typname[0]", b) ` +
		`VALUES ('é pg_listening_channels()', $$pg_options_to_table(x), $1::oid$$) -- $2::oid`
	if got := Plain(text + "\n; SELECT typname[0]"); got != text+"\n; SELECT left(typname, 1)" {
		t.Error(got)
	}
	if got := OidParams(text); got != nil {
		t.Error(got)
	}
	if got, _ := WithoutVoid("SELECT f($1,'only $1')", []uint32{voidOID}); got !=
		"SELECT f(   'only $1')" {
		t.Error(got)
	}
}
