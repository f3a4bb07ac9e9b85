package wide

import (
	"embed"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"
)

//go:embed workloads
var files embed.FS

// dataSet is one file of workloads.
type dataSet struct {
	name      string
	rows      int
	weirOnly  bool
	setup     []string
	workloads []workload
}

type workload struct {
	name        string
	linear      bool
	times       int // 0: as many as the size
	transaction bool
	text        string
}

var (
	sizeLine     = regexp.MustCompile(`^-- rows: (\d+)( weir)?\n`)
	workloadLine = regexp.MustCompile(`(?m)^-- (\w+): (constant|linear) (\d+|n)( transaction)?\n`)
)

// dataSets returns all data sets, with only the workloads that keep accepts.
func dataSets(keep func(name string) bool) ([]dataSet, error) {
	names, err := fs.Glob(files, "workloads/*.sql")
	if err != nil {
		return nil, err
	}
	var sets []dataSet
	for _, name := range names {
		text, err := files.ReadFile(name)
		if err != nil {
			return nil, err
		}
		size := sizeLine.FindStringSubmatch(string(text))
		if size == nil {
			return nil, fmt.Errorf("%s does not begin with its size", name)
		}
		set := dataSet{name: strings.TrimSuffix(path.Base(name), ".sql"), weirOnly: size[2] != ""}
		set.rows, _ = strconv.Atoi(size[1]) // digits
		body := string(text[len(size[0]):])
		parts := workloadLine.Split(body, -1)
		set.setup = strings.Split(strings.TrimSuffix(strings.TrimSpace(parts[0]), ";"), ";\n")
		for i, head := range workloadLine.FindAllStringSubmatch(body, -1) {
			w := workload{
				name: head[1], linear: head[2] == "linear", transaction: head[4] != "",
				text: strings.TrimSuffix(strings.TrimSpace(parts[i+1]), ";"),
			}
			w.times, _ = strconv.Atoi(head[3]) // 0 for n
			if keep(w.name) {
				set.workloads = append(set.workloads, w)
			}
		}
		if set.workloads != nil {
			sets = append(sets, set)
		}
	}
	return sets, nil
}
