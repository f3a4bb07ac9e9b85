package model

import "testing"

func TestRawScoreOfTreesWithoutCovers(t *testing.T) {
	for _, value := range []float64{-0.5, 0.5} {
		m := mustNew(t, Spec{
			Task: Binary, Inputs: []Input{{Name: "x"}}, Outputs: []Output{{Slot: 3, Margin: 3}},
			Steps: []Step{
				{
					Op: Trees, In: []int{0}, Values: []float64{0},
					Trees: []Tree{{Nodes: []Node{{Leaf: []float64{value}}}}},
				},
				{Op: Constant, Values: []float64{0.1}},
				{Op: Add, In: []int{1, 2}},
			},
		})
		if m.RawScore() != (value < 0) {
			t.Errorf("with a leaf of %v, RawScore is %t", value, m.RawScore())
		}
	}
}
