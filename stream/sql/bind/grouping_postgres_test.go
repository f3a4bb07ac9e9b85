package bind_test

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5/pgconn"
)

// pgServer is a PostgreSQL as a judge of queries.
type pgServer struct{ conn *pgconn.PgConn }

func (p pgServer) ask(t failer, text string) answer {
	results, err := p.conn.Exec(context.Background(), text).ReadAll()
	var refused *pgconn.PgError
	switch {
	case errors.As(err, &refused):
		return answer{state: refused.Code}
	case err != nil:
		t.Fatalf("%s: %v", text, err)
	}
	var out answer
	if len(results) == 0 {
		return out
	}
	for _, r := range results[len(results)-1].Rows {
		row := make([]string, len(r))
		for i, cell := range r {
			if row[i] = string(cell); cell == nil {
				row[i] = "NULL"
			}
		}
		out.rows = append(out.rows, row)
	}
	return out
}
