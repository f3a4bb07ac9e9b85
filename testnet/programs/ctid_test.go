package programs

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"

	"weir/stream/streamtest/postgres"
)

// tableKeys has a table for each way in which a ctid is computed.
var tableKeys = map[string]string{
	"numbered": "", "by_integer": ", PRIMARY KEY (id)", "by_text": ", PRIMARY KEY (name)",
}

func (d *dev) createRows(t *testing.T, table string) {
	d.exec(t, "CREATE TABLE "+table+" (id int, name text, n int"+tableKeys[table]+")")
	d.exec(t, "INSERT INTO "+table+" SELECT i, 'row ' || i, 0 FROM generate_series(-9, 290) i")
}

// postgres_fdw changes rows one by one, by their ctid, if it cannot send the whole statement.
func TestPostgresFDW(t *testing.T) {
	d := startDev(t)
	pg := postgres.Start(t)
	run := func(sql string) string {
		t.Helper()
		results, err := pg.Exec(t.Context(), sql).ReadAll()
		if err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
		return results[len(results)-1].CommandTag.String()
	}
	run(`CREATE EXTENSION postgres_fdw;
		CREATE SERVER weir FOREIGN DATA WRAPPER postgres_fdw
			OPTIONS (host '127.0.0.1', port '` + d.port + `', dbname 'weir');
		CREATE USER MAPPING FOR PUBLIC SERVER weir OPTIONS (user 'weir');
		CREATE TABLE chosen AS SELECT i FROM generate_series(-5, 290, 10) i`)
	for table := range tableKeys {
		d.createRows(t, table)
		run("IMPORT FOREIGN SCHEMA public LIMIT TO (" + table + ") FROM SERVER weir INTO public")
		for _, c := range [][2]string{
			{"UPDATE %s SET n = i, name = name || '!' FROM chosen WHERE id = i", "UPDATE 30"},
			{"DELETE FROM %s USING chosen WHERE id = i + 1 RETURNING name", "DELETE 30"},
			{"INSERT INTO %s VALUES (1000, 'new', 1)", "INSERT 0 1"},
		} {
			if tag := run(fmt.Sprintf(c[0], table)); tag != c[1] {
				t.Errorf("%s: %s", fmt.Sprintf(c[0], table), tag)
			}
		}
		d.expect(t, "SELECT count(*), sum(n), count(*) FILTER (WHERE n = id AND name LIKE '%!'), "+
			"count(*) FILTER (WHERE (id + 14) % 10 = 0) FROM "+table, "271|4201|30|0")
	}
}

// TestDuckDBStatements sends the statements of DuckDB's postgres extension, which is published only
// on DuckDB's own server. The extension reads ctids in binary and sends them back as text.
func TestDuckDBStatements(t *testing.T) {
	d := startDev(t)
	scan := func(table, filter string) (ctids []string) {
		var out bytes.Buffer
		_, err := d.conn.PgConn().CopyTo(t.Context(), &out, `COPY (SELECT ctid FROM "public"."`+table+
			`" WHERE ctid BETWEEN '(0,0)'::tid AND '(4294967295,0)'::tid AND `+filter+
			`) TO STDOUT (FORMAT "binary");`)
		if err != nil {
			t.Fatal(err)
		}
		const header, rowBytes = 19, 12
		for row := out.Bytes()[header:]; len(row) >= rowBytes; row = row[rowBytes:] {
			ctids = append(ctids, fmt.Sprintf("(%d,%d)", binary.BigEndian.Uint32(row[6:]),
				binary.BigEndian.Uint16(row[10:])))
		}
		return ctids
	}
	for table := range tableKeys {
		d.createRows(t, table)
		d.exec(t, "BEGIN TRANSACTION ISOLATION LEVEL REPEATABLE READ")
		data := "7\t" + strings.Join(scan(table, `"id" < 11`), "\n7\t") + "\n"
		d.exec(t, `CREATE LOCAL TEMPORARY TABLE "update_data_1"("n" INTEGER, __page_id_string VARCHAR) `+
			`ON COMMIT DROP;`)
		if _, err := d.conn.PgConn().CopyFrom(t.Context(), strings.NewReader(data),
			"COPY \"update_data_1\" FROM STDIN (FORMAT TEXT, NULL '\b')"); err != nil {
			t.Fatal(err)
		}
		d.exec(t, fmt.Sprintf(`UPDATE "public"."%[1]s" SET "n" = "update_data_1"."n" `+
			`FROM "update_data_1" WHERE "%[1]s".ctid=__page_id_string::TID`, table))
		ctids := scan(table, `"id" > 0`)
		for _, part := range [][]string{ctids[:200], ctids[200:]} {
			d.exec(t, `DELETE FROM "public"."`+table+`" WHERE ctid IN ('`+strings.Join(part, "','")+`')`)
		}
		d.exec(t, "COMMIT")
		d.expect(t, "SELECT count(*), max(id), sum(n) FROM "+table, "10|0|70")
	}
}
