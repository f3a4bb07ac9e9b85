package main

import (
	"fmt"
	"os"
	"slices"
	"strconv"

	"weir/client/detect"
	"weir/client/load"
	"weir/client/modelimport"
	"weir/stream/model"
	"weir/stream/value"
)

// checkExamples applies --examples and --unchecked, and returns a sentence about the outcome.
func checkExamples(r *modelimport.Result, path string, unchecked bool) (string, error) {
	switch {
	case path == "" && r.Doubt != "":
		return "", fmt.Errorf("%s. Import the whole model, or import it from Python with the training "+
			"frame as examples. If it was trained on codes, show that with --examples", r.Doubt)
	case path == "" && r.Format == modelimport.Weir:
		return "", nil
	case unchecked:
		return "the model is not checked against its library" + xgboostAdvice(r), nil
	case path == "":
		return "", usagef("the file does not say everything that decides a prediction: pass rows that " +
			"the library has scored with --examples, or waive the check with --unchecked")
	}
	examples, err := readExamples(path, r.Model)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	if err := modelimport.Check(r.Model, examples); err != nil {
		return "", fmt.Errorf("%s: %w%s", path, err, xgboostAdvice(r))
	}
	return fmt.Sprintf("the model agrees with all %d examples", len(examples)), nil
}

func xgboostAdvice(r *modelimport.Result) string {
	if r.Format != modelimport.XGBoostJSON && r.Format != modelimport.XGBoostUBJSON {
		return ""
	}
	return ". XGBoost does not save its missing value: use --missing if it is not NaN, and " +
		"--missing 0 after training on a sparse matrix"
}

// readExamples reads a file of inputs and predictions in any format of weir load.
func readExamples(path string, m *model.Model) ([]modelimport.Example, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	config := load.FileConfig{Options: detect.Options{Header: 1}}
	config.JSON, _ = load.Format("", path) // any other name is CSV, or is recognised by its content
	cols, err := load.Describe(f, config)
	if err != nil {
		return nil, err
	}
	inputs, predictions, err := exampleColumns(cols, m)
	if err != nil {
		return nil, err
	}
	for i := range cols {
		in := slices.Index(inputs, i)
		if !cols[i].Type.Kind.IsNumber() || in >= 0 && m.Spec().Inputs[in].Vocabulary != nil {
			cols[i].Type = value.Of(value.Text)
		}
	}
	vecs, err := load.ReadAll(f, config, cols)
	if err != nil {
		return nil, err
	}
	examples := make([]modelimport.Example, vecs[0].Len())
	for row := range examples {
		e := &examples[row]
		for _, i := range inputs {
			e.Inputs = append(e.Inputs, exampleText(vecs[i].Datum(row)))
		}
		for _, i := range predictions {
			e.Prediction = append(e.Prediction, "NaN")
			if text := exampleText(vecs[i].Datum(row)); text != nil {
				e.Prediction[len(e.Prediction)-1] = *text
			}
		}
	}
	return examples, nil
}

func exampleText(d value.Datum) *string {
	switch {
	case d.IsNull():
		return nil
	case d.Kind == value.Float4: // with the digits that a cast to float8 gives it
		return new(strconv.FormatFloat(d.F, 'g', -1, 64))
	}
	return new(value.Format(d))
}

// exampleColumns finds the inputs by name, or by position if none is named. The predictions are the
// column of that name, or else all other columns.
func exampleColumns(cols []load.Column, m *model.Model) (inputs, predictions []int, _ error) {
	named := make([]detect.Column, len(cols))
	var others []int
	for i, c := range cols {
		if named[i].Name = c.Name; c.Name != detect.UnnamedColumn(0) { // the index of a data frame
			others = append(others, i)
		}
	}
	var absent []string
	for _, in := range m.Spec().Inputs {
		if i := detect.FindColumn(named, in.Name); i >= 0 {
			inputs = append(inputs, i)
		} else {
			absent = append(absent, in.Name)
		}
	}
	if inputs == nil && len(others) > len(absent) {
		inputs = slices.Clone(others[:len(absent)])
	} else if absent != nil {
		return nil, nil, fmt.Errorf("no column has the input %q", absent[0])
	}
	if i := detect.FindColumn(named, "prediction"); i >= 0 && !slices.Contains(inputs, i) {
		return inputs, []int{i}, nil
	}
	others = slices.DeleteFunc(others, func(i int) bool { return slices.Contains(inputs, i) })
	return inputs, others, nil
}
