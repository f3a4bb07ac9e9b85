package nodetest_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"weir/client/api"
	"weir/node/nodetest"
)

func TestOnlyDisjointRowsHaveTotals(t *testing.T) {
	n := nodetest.Start(t)
	c := nodetest.Connect(t, n.DSN("weir"))
	for sql := range strings.SplitSeq(`
		CREATE STREAM sales (at timestamp, shop int, customer int, eur numeric);
		CREATE TABLE shops (id int PRIMARY KEY, city text, rent int);
		CREATE TABLE tags (shop int, tag text);
		CREATE MATERIALIZED VIEW daily AS SELECT at::date AS day, shop, sum(eur) AS eur, avg(eur) AS mean,
			count(DISTINCT customer) AS customers, max(eur) AS top FROM sales GROUP BY 1, 2;
		CREATE MATERIALIZED VIEW above AS SELECT * FROM daily;
		CREATE MATERIALIZED VIEW hops AS SELECT window_start, window_end, sum(eur) AS eur
			FROM HOP(sales, at, INTERVAL '1 hour', INTERVAL '2 hours') GROUP BY 1, 2;
		CREATE MATERIALIZED VIEW rolled AS SELECT shop, sum(eur) AS eur FROM sales GROUP BY ROLLUP (shop);
		CREATE VIEW pairs AS SELECT DISTINCT shop, customer FROM sales`, ";") {
		if _, err := c.Exec(t.Context(), sql).ReadAll(); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
	const joined = "SELECT city, sum(eur), count(*), sum(rent) FROM sales JOIN shops ON id = shop "
	for _, test := range [][2]string{
		{"TABLE shops", "key,,"},
		{"TABLE above", "key,key,sum,value,value,max"},
		{
			"SELECT shop, sum(eur), sum(mean), sum(customers), sum(top), count(*) FROM above GROUP BY 1",
			"key,sum,value,value,value,value",
		},
		{"SELECT shop, count(*) FROM pairs GROUP BY 1", "key,value"},
		{"SELECT extract(hour FROM at), count(*), max(at) FROM sales GROUP BY 1", "key,sum,max"},
		{
			"SELECT round(eur, 2), 2 * eur, eur / 100.0, eur - eur, coalesce(eur, 0), -eur FROM daily",
			"sum,sum,sum,sum,sum,sum",
		},
		{
			"SELECT eur + 1, eur * eur, coalesce(eur, 1), -top, sum(eur) OVER (ORDER BY day) FROM daily",
			"value,value,value,value,value",
		},
		{"SELECT count(*) / 2 FROM sales GROUP BY shop", "value"},
		{"WITH r AS (SELECT shop, eur / customers AS x FROM daily) TABLE r", "key,value"},
		{"TABLE hops", "key,window,sum"},
		{"SELECT eur FROM hops", "value"},
		{"SELECT window_end::date, sum(eur) FROM hops GROUP BY 1", "key,value"},
		{"SELECT shop, eur FROM rolled", "key,value"},
		{"SELECT shop, eur FROM daily UNION ALL SELECT NULL, sum(eur) FROM sales", "key,value"},
		{"SELECT sum(eur) FROM sales UNION ALL SELECT sum(rent) FROM shops", "sum"},
		{joined + "GROUP BY 1", "key,sum,sum,value"},
		{joined + "JOIN tags USING (shop) GROUP BY 1", "key,value,value,value"},
	} {
		body := strings.NewReader(fmt.Sprintf(`{"sql": %q}`, test[0]))
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost,
			n.URL()+api.PathQuery+"?roles=true", body)
		request.Header.Set("Content-Type", "application/json")
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		var result api.Result
		err = json.NewDecoder(response.Body).Decode(&result)
		_ = response.Body.Close()
		if got := strings.Join(result.Roles, ","); err != nil || got != test[1] {
			t.Errorf("%s: %s, %v: %q, want %q", test[0], response.Status, err, got, test[1])
		}
	}
}
