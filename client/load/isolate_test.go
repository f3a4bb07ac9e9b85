package load_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
)

// TestRejectedRowsEndInProgress loads files with duplicate keys and violated constraints.
func TestRejectedRowsEndInProgress(t *testing.T) {
	p := newFixture(t)
	p.job.Writer.Relation, p.job.Key = "t", []string{"id"}
	p.write("dup.csv", "id,zone\n1,a\n1,a\n2,b\n2,b\n")
	const all = "SELECT coalesce(string_agg(id || zone, ' ' ORDER BY id), '') FROM t WHERE id < 100"
	const duplicate = "line 3: duplicate key (id)=(1), which line 2 has too"
	run := func(name string, rows uint64, aside int) {
		t.Helper()
		res, err := p.job.Run(t.Context(), name)
		if err != nil || res.Rows != rows || res.Aside != aside {
			t.Fatalf("%s: %+v, %v", name, res, err)
		}
	}

	_, _, err := p.job.Statement(t.Context(), "dup.csv")
	expect(t, fmt.Sprint(err), duplicate)
	p.exec("CREATE TABLE t (id bigint PRIMARY KEY, zone text UNIQUE CHECK (zone <> 'no'))")
	_, err = p.job.Run(t.Context(), "dup.csv")
	expect(t, fmt.Sprint(err), "nothing was sent", duplicate)
	p.rows(all, "")

	p.job.SkipBad = true
	run("dup.csv", 2, 2)
	run("dup.csv", 0, 0)

	// Rejected rows come first, last, and next to each other and to rows that cannot be parsed.
	p.write("mixed.csv", "id,zone\nx,c\n3,no\n4,no\n1,c\n5,e\n6,e\n7,g\n8,a\n")
	run("mixed.csv", 2, 6)
	run("mixed.csv", 0, 0)
	p.rows(all, "1a 2b 5e 7g")
	bad, err := os.ReadFile("mixed.bad.csv")
	expect(t, fmt.Sprint(string(bad), err), `1,c,"line 5: duplicate key (id)=(1), which the table`,
		"4,no,\"line 4: ", "in the row with (id)=(8)")

	// Keys that the table has must not cost a block each.
	p.exec("INSERT INTO t SELECT i, 'z' || i FROM generate_series(100, 2099) i")
	var text strings.Builder
	for i := 100; i <= 2100; i++ {
		fmt.Fprintf(&text, "%d,z%[1]d\n", i)
	}
	p.write("overlap.csv", "id,zone\n"+text.String())
	run("overlap.csv", 1, 2000)
	bad, _ = os.ReadFile("overlap.bad.csv")
	if n := strings.Count(string(bad), "which the table already has"); n != 2000 {
		t.Errorf("%d keys were looked up", n)
	}

	p.job.Writer.Replace = true
	p.write("twice.csv", "id,zone\n9,first\n9,last\n")
	run("twice.csv", 2, 0)
	p.rows(all, "1a 2b 5e 7g 9last")

	p.job.Writer.Replace = false
	p.write("log.csv", "id,zone\n10,j\n1,x\n11,k\n")
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		_, err := p.job.Follow(ctx, []string{"log.csv"})
		done <- err
	}()
	p.rows(all, "1a 2b 5e 7g 9last 10j 11k")
	p.add("log.csv", "12,no\n13,m\n")
	p.rows(all, "1a 2b 5e 7g 9last 10j 11k 13m")
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
}

func TestValuesAreRoundedOnlyOnRequest(t *testing.T) {
	p := newFixture(t)
	p.exec("CREATE STREAM fees (fee numeric(8,1), day date)")
	p.job.Writer.Relation = "fees"
	p.write("a.csv", "fee;day\n2,5;2026-01-31\n2,7;2026-01-31 08:00\n0,04;2026-01-31\n")
	_, err := p.job.Run(t.Context(), "a.csv")
	expect(t, fmt.Sprint(err), "nothing was sent, because 2 rows are bad", "use --round")
	p.job.File.Round = true
	if _, err := p.job.Run(t.Context(), "a.csv"); err != nil {
		t.Fatal(err)
	}
	p.rows("SELECT sum(fee)::text FROM fees WHERE day = '2026-01-31'", "5.2")
}

func TestFollowedFilesThatStartEmptyAreLoadedOnce(t *testing.T) {
	p := newFixture(t)
	p.job.Writer.Relation = "s"
	p.exec("CREATE STREAM s (a int, b int)")
	p.write("1.csv", "a,b\n")
	p.write("2.csv", "a,b\n2,2\n")
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() {
		_, err := p.job.Follow(ctx, []string{"*.csv"})
		ended <- err
	}()
	p.rows("SELECT count(*)::text FROM s", "1")
	p.add("1.csv", "1,1\n")
	p.rows("SELECT count(*)::text FROM s", "2")
	stop()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	if res, err := p.job.Run(t.Context(), "2.csv"); err != nil || res.Rows != 0 {
		t.Errorf("%+v, %v", res, err)
	}
}

func TestAgainReloadsAFileThatEndsWithBlankRows(t *testing.T) {
	p := newFixture(t)
	p.job.Writer.Relation, p.job.File.Again = "s", true
	p.exec("CREATE STREAM s (a int, b int)")
	p.write("1.csv", "a,b\n1,1\n,\n")
	for range 2 {
		if res, err := p.job.Run(t.Context(), "1.csv"); err != nil || res.Rows != 1 {
			t.Errorf("%+v, %v", res, err)
		}
	}
}
