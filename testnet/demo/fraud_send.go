package demo

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"weir/client"
)

//go:embed phishing/sites.csv
var sitesFile string

// sitesCredit is the attribution that the licence of sitesFile requires.
const sitesCredit = `   Data: Website Phishing, by Neda Abdelhamid (UCI Machine Learning Repository,
   https://doi.org/10.24432/C5B301), under CC BY 4.0, as adapted by River. Features and labels
   are those of real sites; the site numbers and the scanners are made up.
`

// scanners are the producers. Each reports some columns of sitesFile, one event for each.
var scanners = []struct {
	name    string
	signals []string
}{
	{"crawler", []string{"form", "popup", "requests", "anchors"}},
	{"gateway", []string{"ssl", "url_length"}},
	{"registry", []string{"traffic", "domain_age"}},
}

// sites is the parsed sitesFile. The first column is the site, and the last one the label.
type sites struct {
	header []string
	rows   [][]string
}

func readSites() (*sites, error) {
	all, err := csv.NewReader(strings.NewReader(sitesFile)).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("read the sample data: %w", err)
	}
	return &sites{all[0], all[1:]}, nil
}

// checks returns the given signals of the first n sites, as CSV for the stream checks.
func (s *sites) checks(signals []string, n int) []byte {
	out := []byte("site,signal,value\n")
	for _, row := range s.rows[:n] {
		for _, signal := range signals {
			out = fmt.Appendf(out, "%s,%s,%s\n", row[0], signal, row[slices.Index(s.header, signal)])
		}
	}
	return out
}

// loadHistory sends the checks and labels of the sites that are known before training.
func (f *fraud) loadHistory(ctx context.Context) (err error) {
	if f.sites, err = readSites(); err != nil {
		return err
	}
	f.say("%s", sitesCredit)
	sent, err := f.scan(ctx, labelledSites)
	if err != nil {
		return err
	}
	var labels []string
	for i, s := range scanners {
		f.say("   %-8s signed %d checks with key %.8s\n", s.name, sent[i], f.keys[i].Public())
	}
	for _, row := range f.sites.rows[:labelledSites] {
		labels = append(labels, fmt.Sprintf("(%s, %s)", row[0], row[len(row)-1]))
	}
	return f.exec(ctx, "INSERT INTO labels VALUES\n"+strings.Join(labels, ", "))
}

// scan lets all scanners report on the first n sites at once, and returns how many events each
// has sent. client.Load skips the events that a scanner has sent before.
func (f *fraud) scan(ctx context.Context, n int) ([]uint64, error) {
	sent, errs := make([]uint64, len(scanners)), make([]error, len(scanners))
	var wg sync.WaitGroup
	for i, s := range scanners {
		wg.Go(func() { sent[i], errs[i] = f.report(ctx, i, f.sites.checks(s.signals, n)) })
	}
	wg.Wait()
	return sent, errors.Join(errs...)
}

// report signs events as a scanner, and sends them to a validator of its own.
func (f *fraud) report(ctx context.Context, scanner int, events []byte) (uint64, error) {
	c, err := client.New(f.net.Nodes[scanner+1].HTTP())
	if err != nil {
		return 0, err
	}
	defer c.Close()
	w, err := c.NewWriter(ctx, client.WriterConfig{
		Key: f.keys[scanner], Role: scannerRole, Writer: scanners[scanner].name, Relation: "checks",
	})
	if err != nil {
		return 0, err
	}
	defer w.Close()
	src, err := client.NewCSV(bytes.NewReader(events), w.Schema())
	if err != nil {
		return 0, err
	}
	sent, err := client.Load(ctx, w, src, client.LoadConfig{})
	if err != nil {
		return 0, fmt.Errorf("scanner %s: %w", scanners[scanner].name, err)
	}
	return sent, f.reach(ctx, w.Height())
}
