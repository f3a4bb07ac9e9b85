package nodetest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/protocol"
	"weir/stream/streamtest/postgres"
)

// wirePair sends the same messages to Weir and to PostgreSQL, and compares the replies bytewise.
type wirePair struct {
	*viewNet
	pg *pgconn.PgConn
}

func startWirePair(t *testing.T) wirePair {
	return wirePair{startViewNet(t, protocol.Newest), postgres.Start(t)}
}

// exchange sends messages and returns the replies. Errors appear as their SQLSTATE.
func exchange(t *testing.T, conn *pgconn.PgConn, messages []pgproto3.FrontendMessage) string {
	for _, m := range messages {
		conn.Frontend().Send(m)
	}
	if err := conn.Frontend().Flush(); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for {
		m, err := conn.ReceiveMessage(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		switch m := m.(type) {
		case *pgproto3.ReadyForQuery:
			return out.String()
		case *pgproto3.ErrorResponse:
			out.Reset() // the two may fail after different parts of a result
			fmt.Fprintf(&out, "error %s\n", m.Code)
			if m.Code == "P0001" {
				fmt.Fprintf(&out, "raised %q\n", m.Message)
			}
		case *pgproto3.NoticeResponse:
			fmt.Fprintf(&out, "notice %q\n", m.Message)
		case *pgproto3.RowDescription:
			for _, f := range m.Fields {
				fmt.Fprintf(&out, "column %q %d\n", f.Name, f.TypeModifier)
			}
		case *pgproto3.DataRow:
			fmt.Fprintf(&out, "row %q\n", m.Values)
		case *pgproto3.CopyData:
			fmt.Fprintf(&out, "data %q\n", m.Data)
		case *pgproto3.CommandComplete:
			fmt.Fprintf(&out, "%s\n", m.CommandTag)
		case *pgproto3.ParameterStatus:
			fmt.Fprintf(&out, "%s = %q\n", m.Name, m.Value)
		}
	}
}

func (p wirePair) send(what string, messages ...pgproto3.FrontendMessage) string {
	p.t.Helper()
	got, want := exchange(p.t, p.conn, messages), exchange(p.t, p.pg, messages)
	if got != want {
		p.t.Errorf("%.200q:\n%.2000s\nPostgreSQL:\n%.2000s", what, got, want)
	}
	return want
}

func (p wirePair) query(texts ...string) {
	p.t.Helper()
	for _, text := range texts {
		p.send(text, &pgproto3.Query{String: text})
	}
}

// bind runs a statement whose parameters and results have the given format.
func (p wirePair) bind(text string, format int16, params ...string) {
	p.t.Helper()
	b := &pgproto3.Bind{ParameterFormatCodes: []int16{format}, ResultFormatCodes: []int16{format}}
	for _, param := range params {
		b.Parameters = append(b.Parameters, []byte(param))
	}
	p.send(text, &pgproto3.Parse{Query: text}, b, &pgproto3.Describe{ObjectType: 'P'},
		&pgproto3.Execute{}, &pgproto3.Sync{})
}

func (p wirePair) copyIn(text, data string) {
	p.t.Helper()
	p.send(text, &pgproto3.Query{String: text}, &pgproto3.CopyData{Data: []byte(data)},
		&pgproto3.CopyDone{})
}

// binaryCopy returns the rows of a query from PostgreSQL, in the binary format of COPY.
func (p wirePair) binaryCopy(query string) string {
	var out strings.Builder
	_, err := p.pg.CopyTo(p.t.Context(), &out, "COPY ("+query+") TO STDOUT (FORMAT binary)")
	if err != nil {
		p.t.Fatal(err)
	}
	return out.String()
}

func TestClientEncodingsEqualPostgres(t *testing.T) {
	p := startWirePair(t)
	p.query("CREATE TYPE pair AS (n int, s text)",
		"CREATE TABLE t (id int PRIMARY KEY, s text, a text[], j jsonb, r pair, b bytea)",
		`CREATE TABLE odd ("😀" int)`, "INSERT INTO odd VALUES (1)",
		"SET client_encoding = 'Morse'", "SET client_encoding = ''")
	for encoding, word := range map[string]string{
		"iso-8859-1": "\xe4\xdf", "WIN1252": "\x80", "koi8": "\xd6", "SJIS": "\x95\x5c",
		"GBK": "\x95\x7c", "euc_kr": "\xb0\xa1",
	} {
		with := strings.NewReplacer("?", word).Replace
		p.query("SET NAMES '"+encoding+"'", "SHOW client_encoding", "SELECT pg_client_encoding()",
			with(`SELECT '?' AS "?", length('?'), convert_to('?', 'UTF8')`),
			with(`INSERT INTO t VALUES (1, '?', ARRAY['?', NULL], '{"?": "?"}', (1, '?'), '\xe4')`),
			with("DO $$BEGIN RAISE NOTICE '?'; END$$"), "SELECT chr(128512)", "SELECT * FROM odd",
			with("DO $$BEGIN RAISE '?'; END$$"), "DO $$BEGIN RAISE '%', chr(128512); END$$",
			"COPY t TO STDOUT", "COPY t TO STDOUT (FORMAT binary)",
			"COPY t TO STDOUT (ENCODING 'UTF8')", "COPY (SELECT chr(128512)) TO STDOUT")
		for format := range int16(2) {
			p.bind(with(`SELECT *, ARRAY[ROW(s, 1)] AS "?" FROM t WHERE s = $1`), format, word)
			p.bind("INSERT INTO t (id) VALUES (9) RETURNING chr(128512)", format)
		}
		p.bind("SELECT $1::jsonb", 1, with("\x01\"?\""))
		p.copyIn("COPY t (id, s) FROM STDIN", with("2\t?\n"))
		p.copyIn("COPY t FROM STDIN (FORMAT binary)",
			p.binaryCopy("SELECT 3, s, a, j, r, b FROM t WHERE id = 1"))
		p.copyIn("COPY t FROM STDIN (FORMAT binary)",
			p.binaryCopy("SELECT n, s, a, j, r, b FROM t, generate_series(10, 2000) n WHERE id = 1"))
		// A write whose result cannot be sent is rolled back.
		p.query("DELETE FROM t RETURNING chr(128512)",
			"DELETE FROM t WHERE id = 2; DELETE FROM t RETURNING chr(128512)", "RESET client_encoding",
			"COPY (DELETE FROM t RETURNING chr(128512)) TO STDOUT (ENCODING 'LATIN1')",
			"SELECT s, a, j, r, b, count(*) FROM t GROUP BY 1, 2, 3, 4, 5 ORDER BY 6", "DELETE FROM t")
	}
	p.query("SET client_encoding = EUC_KR", "SELECT '\xb0a'", "SET client_encoding = WIN1252",
		"SELECT '\x81'", "BEGIN", "SET client_encoding = LATIN9", "SELECT chr(8364)", "ROLLBACK",
		"SELECT chr(8364)", "SET client_encoding = LATIN9; SELECT '\x80'")
	p.bind("SELECT $1::text", 1, "\x00")
	p.refuses("SET client_encoding = EUC_TW", "0A000", "EUC_TW")
}

func TestClientEncodingAtStartup(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	for name, to := range map[string]string{
		"client_encoding": "latin1", "options": "-c client_encoding=latin1",
	} {
		s, err := n.connectWith(map[string]string{name: to})
		if err != nil {
			t.Fatal(err)
		}
		s.expect("SELECT ascii('\xe4'), chr(223)", "228|\xdf")
		if got := s.conn.ParameterStatus("client_encoding"); got != "LATIN1" {
			t.Errorf("client_encoding is %q", got)
		}
	}
	_, err := n.connectWith(map[string]string{"client_encoding": "Morse"})
	refused(t, err, "22023", "Morse", "")
}

func TestUntranslatableNoticeBecomesWarning(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("SET client_encoding = LATIN1", "DO $$BEGIN RAISE NOTICE '%', chr(8364); END$$")
	if len(n.warnings) != 1 || !strings.Contains(n.warnings[0], "0xe2 0x82 0xac") {
		t.Errorf("warnings: %q", n.warnings)
	}
}

func TestCopyWritesNoOtherRowsThanAskedFor(t *testing.T) {
	p := startWirePair(t)
	p.query("CREATE TABLE t (id int PRIMARY KEY, a text)", "INSERT INTO t VALUES (1, 'n'), (2, NULL)",
		"COPY t TO STDOUT WHERE id = 1", "COPY t TO STDOUT (DELIMITER 'n')",
		"COPY t TO STDOUT (FORMAT csv, DELIMITER 'n')", "COPY t TO STDOUT (DELIMITER 'N')",
		"COPY t TO STDOUT (FORMAT csv, NULL 'a,b')", `COPY t TO STDOUT (NULL E'a\nb')`)
}

func TestCopyOptionsEqualPostgres(t *testing.T) {
	p := startWirePair(t)
	p.query("CREATE TABLE t (id int PRIMARY KEY, a text, b text)",
		`INSERT INTO t VALUES (1, 'x|y', ''), (2, 'q"\', NULL), (3, E'l\nm,', 'nil'), (4, '\.', '~')`)
	for _, options := range []string{
		"FORCE_QUOTE *, HEADER", "FORCE_QUOTE (id, b)", "QUOTE '|'", `ESCAPE '\'`, `DELIMITER '\'`,
		`QUOTE '|', ESCAPE '~', DELIMITER '"', NULL 'nil'`, "QUOTE ','", "QUOTE ''", "ESCAPE 'ab'",
		"FORCE_QUOTE (c)", "FORCE_QUOTE (a, a)", "FORCE_QUOTE", "FORCE_NULL (a)", "FORCE_MORE (a)",
		"QUOTE 'n', NULL 'nil'",
	} {
		p.query("COPY t TO STDOUT (FORMAT csv, "+options+")",
			"COPY (SELECT * FROM t ORDER BY id) TO STDOUT (FORMAT csv, "+options+")")
	}
	p.query("COPY t TO STDOUT CSV QUOTE AS '''' FORCE QUOTE a, b", "COPY t TO STDOUT (QUOTE '|')",
		"COPY t (id) TO STDOUT CSV FORCE QUOTE a", "COPY (SELECT a FROM t ORDER BY id) TO STDOUT CSV",
		"COPY t FROM STDIN CSV FORCE QUOTE a", "COPY t (id) FROM STDIN CSV FORCE NULL a",
		"COPY (UPDATE t SET b = 'u' WHERE id = 1 RETURNING *) TO STDOUT CSV HEADER FORCE QUOTE b",
		"COPY (INSERT INTO t VALUES (5) RETURNING id) TO STDOUT (FORMAT binary)",
		"COPY (DELETE FROM t) TO STDOUT", "COPY (DELETE FROM t WHERE id < 3 RETURNING id) TO STDOUT",
		"DELETE FROM t")
	for options, lines := range map[string][]string{
		`QUOTE '|')`:                          {`|a,||b|,"`, "|l\nm|,||"},
		`ESCAPE '\')`:                         {`"a\"\\\b",c\`, "\"\\\"\n\",\"\"\"\""},
		`FORCE_NOT_NULL (a), FORCE_NULL (b))`: {`,`, `"",""`},
		`NULL 'n', FORCE_NOT_NULL (a), FORCE_NULL (a))`: {`n,n`, `"n","n"`},
		`ESCAPE '\', QUOTE '"')`:                        {`a,"\"`},
		`HEADER false) WHERE id % 3 = 0 AND t.a <> 'x'`: {`x,1`, `y,2`, `,3`, `z,4`},
		`HEADER false) WHERE 1 / (id - 2) > 0`:          {`x,1`},
	} {
		for _, rows := range []int{12, 20_000} { // the second is a bulk load
			var data strings.Builder
			for i := range rows {
				fmt.Fprintf(&data, "%d,%s\n", i, lines[i%len(lines)])
			}
			p.copyIn("COPY t FROM STDIN (FORMAT csv, "+options, data.String())
			p.query("SELECT a, b, count(*), sum(id) FROM t GROUP BY a, b ORDER BY a, b", "TRUNCATE t")
		}
	}
	p.copyIn("COPY t FROM STDIN (FORMAT csv, HEADER match, QUOTE '|', FORCE_NULL (a))",
		"id,|a|,b\n1,||,||\n")
	p.copyIn("COPY t (b, id) FROM STDIN WHERE id > 2", "x\t2\ny\t3\n")
	p.copyIn("COPY t FROM STDIN (FORMAT binary) WHERE id % 1000 = 0",
		p.binaryCopy("SELECT n, 'a', 'b' FROM generate_series(10, 9000) n"))
	p.query("SELECT * FROM t ORDER BY id", "COPY t FROM STDIN WHERE count(*) > 0")
	p.refuses("COPY t (id) FROM STDIN WHERE a = ''", "0A000", "not copied")
	_, err := p.conn.CopyFrom(t.Context(), strings.NewReader("1\n-2\nx\n"),
		"COPY t (id) FROM STDIN WHERE id < 0")
	refused(t, err, "22P02", "", "COPY t, line 3")
}

func TestWideNumericsOnTheWireEqualPostgres(t *testing.T) {
	p := startWirePair(t)
	p.query("CREATE TABLE t (id int PRIMARY KEY, n numeric, w numeric(65,30), h numeric(2,5), " +
		"a numeric[], j jsonb)")
	long := strings.Repeat("123456789", 111)
	for i, text := range []string{
		"NaN", "Infinity", "-Infinity", long, "-0." + long, long + "." + long, "1e-900", "1e900",
		"1." + strings.Repeat("0", 50), "0." + strings.Repeat("0", 50), "12345.675",
	} {
		p.bind("SELECT $1::numeric, $1::numeric + 1", 0, text)
		sent := p.pg.ExecParams(t.Context(), "SELECT n, ARRAY[n] FROM (VALUES ($1::numeric)) v (n)",
			[][]byte{[]byte(text)}, nil, nil, []int16{1}).Read().Rows[0]
		p.bind(fmt.Sprintf("INSERT INTO t (id, n, a) VALUES (%d, $1, $2) RETURNING *", i), 1,
			string(sent[0]), string(sent[1]))
	}
	p.bind("SELECT $1::numrange, $2::nummultirange", 1,
		string(p.pg.ExecParams(t.Context(), "SELECT numrange(1e-50, 'Infinity')", nil, nil, nil,
			[]int16{1}).Read().Rows[0][0]), "\x00\x00\x00\x00")
	p.bind("SELECT $1::numrange", 0, "[-Infinity,0."+long+")")
	const summary = "SELECT n::text, w, h, a::text, j::text, count(*) FROM t " +
		"GROUP BY 1, 2, 3, 4, 5 ORDER BY 1, 2, 3"
	for _, last := range []int{22, 6000} { // the second is a bulk load
		rows := fmt.Sprintf("SELECT id, (ARRAY['NaN', 1e50 + 0.5, 1.5])[id %% 3 + 1]::numeric, "+
			"1.5 + id %% 2 * 1e30, 0.000125, ARRAY[1e-50], to_jsonb(round(1.5, 45)) "+
			"FROM generate_series(20, %d) id", last)
		var text strings.Builder
		if _, err := p.pg.CopyTo(t.Context(), &text, "COPY ("+rows+") TO STDOUT"); err != nil {
			t.Fatal(err)
		}
		for format, data := range map[string]string{"text": text.String(), "binary": p.binaryCopy(rows)} {
			p.copyIn("COPY t FROM STDIN (FORMAT "+format+")", data)
			p.query(summary, "COPY (SELECT * FROM t ORDER BY id LIMIT 15) TO STDOUT (FORMAT binary)",
				"DELETE FROM t WHERE id >= 20")
		}
	}
}

func TestDriverSettingsEqualPostgres(t *testing.T) {
	const show = "SHOW transaction_deferrable"
	startWirePair(t).query("BEGIN READ ONLY DEFERRABLE", show, "COMMIT AND CHAIN", show,
		"SET TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY, NOT DEFERRABLE", show,
		"SHOW transaction_isolation", "COMMIT", "SET SESSION CHARACTERISTICS AS TRANSACTION DEFERRABLE",
		show, "BEGIN NOT DEFERRABLE", show, "ROLLBACK", show, "SET transaction_deferrable = maybe",
		"SELECT pg_typeof(1.5)::oid AS a, pg_typeof(1::int2)::oid AS b")
}

func TestOIDColumnIsBigint(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run("CREATE TABLE t (a oid, b oid[])")
	n.expect("INSERT INTO t VALUES (4294967295, '{1}') RETURNING a, pg_typeof(b)",
		"4294967295|bigint[]")
	n.run("ALTER TABLE t ADD c oid")
	for _, row := range []string{"4294967296", "-1", "0, '{1,-1}'", "0, NULL, 4294967296"} {
		n.refuses("INSERT INTO t VALUES ("+row+")", "23514", "check")
	}
}
