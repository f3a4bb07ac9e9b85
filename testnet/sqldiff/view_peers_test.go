package sqldiff

import (
	"context"
	"database/sql"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	_ "modernc.org/sqlite"
)

// truncate empties the tables of every system.
const truncate = "DELETE FROM t0; DELETE FROM t1; DELETE FROM t2"

// sqlitePeer is SQLite in this process.
type sqlitePeer struct{ db *sql.DB }

func newSQLitePeer(t *testing.T) peer {
	db, err := sql.Open("sqlite", ":memory:")
	if err != nil {
		t.Fatal(err)
	}
	db.SetMaxOpenConns(1)
	t.Cleanup(func() { db.Close() })
	if _, err := db.Exec(ViewSchema); err != nil {
		t.Fatal(err)
	}
	return sqlitePeer{db}
}

func (sqlitePeer) Name() string { return "sqlite" }

func (l sqlitePeer) Reset() error {
	_, err := l.db.Exec(truncate)
	return err
}

func (l sqlitePeer) Apply(step []change) error {
	_, err := l.db.Exec(changesSQL(step))
	return err
}

func (l sqlitePeer) Query(text string) (out []string, err error) {
	rows, err := l.db.Query(text)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	cols, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	for rows.Next() {
		vals, ptrs := make([]any, len(cols)), make([]any, len(cols))
		for i := range vals {
			ptrs[i] = &vals[i]
		}
		if err := rows.Scan(ptrs...); err != nil {
			return nil, err
		}
		fields := make([]*string, len(vals))
		for i, v := range vals {
			if v != nil {
				s := fmt.Sprint(v)
				fields[i] = &s
			}
		}
		out = append(out, line(fields))
	}
	return out, rows.Err()
}

// postgresPeer is a PostgreSQL.
type postgresPeer struct{ c *pgconn.PgConn }

func newPostgresPeer(t *testing.T, c *pgconn.PgConn) peer {
	s := postgresPeer{c}
	if _, err := s.Query(ViewSchema); err != nil {
		t.Fatal(err)
	}
	return s
}

func (postgresPeer) Name() string { return "postgres" }

func (s postgresPeer) Reset() error {
	_, err := s.Query(truncate)
	return err
}

func (s postgresPeer) Apply(step []change) error {
	_, err := s.Query(changesSQL(step))
	return err
}

func (s postgresPeer) Query(text string) (out []string, err error) {
	results, err := s.c.Exec(context.Background(), text).ReadAll()
	if err != nil {
		return nil, err
	}
	for _, row := range results[len(results)-1].Rows {
		fields := make([]*string, len(row))
		for i, v := range row {
			if v != nil {
				text := string(v)
				fields[i] = &text
			}
		}
		out = append(out, line(fields))
	}
	return out, nil
}
