package bench

import (
	"os"
	"runtime"
	"slices"
	"strings"
)

// Median summarises a figure over several runs. Its Value is the median.
type Median struct {
	Figure
	Least float64 `json:"least"`
	Most  float64 `json:"most"`
}

// MediansOf summarises runs that have the same figures in the same order.
func MediansOf(runs [][]Figure) []Median {
	out := make([]Median, len(runs[0]))
	for i, f := range runs[0] {
		values := make([]float64, len(runs))
		for r := range runs {
			values[r] = runs[r][i].Value
		}
		slices.Sort(values)
		f.Value = (values[(len(values)-1)/2] + values[len(values)/2]) / 2
		out[i] = Median{f, values[0], values[len(values)-1]}
	}
	return out
}

// Machine returns a figure that describes the machine.
func Machine() Figure {
	what := runtime.GOOS + "/" + runtime.GOARCH + ", " + runtime.Version()
	info, _ := os.ReadFile("/proc/cpuinfo") // on other systems, the model is omitted
	if _, rest, ok := strings.Cut(string(info), "model name\t: "); ok {
		model, _, _ := strings.Cut(rest, "\n")
		what = model + ", " + what
	}
	return Figure{"machine", float64(runtime.GOMAXPROCS(0)), "cores: " + what}
}

type figureList []Figure

func (l *figureList) add(name string, value float64, unit string) {
	*l = append(*l, Figure{Name: name, Value: value, Unit: unit})
}
