package demo

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// TestSites checks the sample data against the counts that its publisher gives.
func TestSites(t *testing.T) {
	s, err := readSites()
	if err != nil {
		t.Fatal(err)
	}
	labels := map[string]int{}
	for _, row := range s.rows {
		labels[row[len(row)-1]]++
	}
	if len(s.rows) != 1250 || labels["true"] != 702 || labels["false"] != 548 {
		t.Errorf("%d sites have the labels %v", len(s.rows), labels)
	}
	var signals []string
	for _, scanner := range scanners {
		signals = append(signals, scanner.signals...)
	}
	if !slices.Equal(signals, strings.Split(inputs, ", ")) {
		t.Errorf("the scanners report %v, but the model takes %s", signals, inputs)
	}
	const want = "site,signal,value\n0,ssl,0\n0,traffic,0.5\n1,ssl,0.5\n1,traffic,0.5\n"
	if got := string(s.checks([]string{"ssl", "traffic"}, 2)); got != want {
		t.Errorf("the first checks are\n%s", got)
	}
}

// TestPageShowsTheModel checks that docs/guides/fraud.md quotes the current statements.
func TestPageShowsTheModel(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/fraud.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, sql := range []string{
		createChecks, createLabels, createFeatures, createModel, evaluateModel, createScores,
		fmt.Sprintf(explainScore, "1170"),
	} {
		if !strings.Contains(string(page), sql+";\n") {
			t.Errorf("docs/guides/fraud.md lacks %s as it is:\n%s", headline(sql), sql)
		}
	}
}
