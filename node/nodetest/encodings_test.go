package nodetest_test

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"weir/protocol"
)

func TestCopyDecodesBeforeItSplitsFields(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (a text, b text)")
	// The second bytes of these characters are a backslash and the delimiter.
	for encoding, c := range map[string][2]string{
		"GBK": {"\x95\x5c|\x95\x7c\n", "昞|晐"}, "SJIS": {"\x95\x5c|\x83\x7c\xb1\n", "表|ポｱ"},
		"BIG5": {"\xb3\x5c|\xa5\x7c\n", "許|四"}, "GB18030": {"\x95\x5c|\x94\x39\xfc\x36\n", "昞|😀"},
	} {
		options := " (DELIMITER '|', ENCODING '" + encoding + "')"
		copyIn := func(data io.Reader) error {
			_, err := n.conn.CopyFrom(t.Context(), data, "COPY t FROM STDIN"+options)
			return err
		}
		if err := copyIn(iotest.OneByteReader(strings.NewReader(c[0]))); err != nil {
			t.Fatal(encoding, err)
		}
		refused(t, copyIn(strings.NewReader(c[0]+"a|\x95")), "22021", "invalid byte", "COPY, line 2")
		refused(t, copyIn(strings.NewReader("a|\x95\n")), "22021", "invalid byte", "COPY, line 1")
		n.expect("SELECT * FROM t", c[1])
		var out bytes.Buffer
		if _, err := n.conn.CopyTo(t.Context(), &out, "COPY t TO STDOUT"+options); out.String() != c[0] {
			t.Errorf("%s: COPY TO wrote %q, %v", encoding, out.String(), err)
		}
		n.run("DELETE FROM t")
	}
	n.refuses("COPY (SELECT '😀') TO STDOUT (ENCODING 'GBK')", "22P05", "no equivalent")
}

func TestOnlyQueriesConvertEncodings(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (name text, code bytea)", "INSERT INTO t VALUES ('张'), ('李'), ('王'), ('阿')")
	n.expect("SELECT string_agg(name, ' ' ORDER BY convert_to(name, 'GBK')) FROM t", "阿 李 王 张")
	n.expect(`SELECT convert_from('\xb1b1', 'gbk'), convert_from('\xe9', 'LATIN1')`, "北|é")
	n.refuses(`SELECT convert_from('\xb1', 'GBK')`, "22021", "")
	n.refuses(`SELECT convert_from('\x00', 'GBK')`, "22021", "")
	n.refuses("SELECT convert_to('a', 'Morse')", "22023", "")
	n.refuses("UPDATE t SET code = convert_to(name, 'GBK')", "0A000", "")
}
