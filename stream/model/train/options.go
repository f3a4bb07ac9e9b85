package train

import (
	"errors"
	"fmt"

	"weir/internal/txt"
	"weir/stream/model"
)

// Limits of training.
const (
	MaxFeatures   = 256
	MaxClasses    = 256
	MaxClusters   = 256
	MaxRestarts   = 16
	MaxIterations = 10_000
	MaxDepth      = 12
	MaxBins       = 256
	MaxRows       = 1<<31 - 1
	MaxMagnitude  = 1e100   // of a feature or label
	MaxParameters = 512     // of a logistic model: (features + 1) × classes, or × 1 for two classes
	MaxNodes      = 1 << 19 // that the boosted trees could have if all were complete
	MaxCells      = 1 << 21 // in the histograms of one level of boosted trees
)

// The errors of this package wrap one of these, or an error of package model.
var (
	ErrOptions = errors.New("invalid training option")
	ErrData    = errors.New("cannot train on these rows")
	ErrState   = errors.New("invalid training state")
)

// Kind is a learning algorithm.
type Kind string

// The kinds. All but BoostedTrees replace a NULL feature by the feature's mean.
const (
	Linear       Kind = "linear"        // ridge regression
	Logistic     Kind = "logistic"      // binary or multinomial, by Newton's method
	KMeans       Kind = "kmeans"        // k-means++ and Lloyd's algorithm
	BoostedTrees Kind = "boosted_trees" // gradient boosting on histograms
)

// Options configure training. Start from [Defaults].
type Options struct {
	Kind     Kind
	Features []string // names
	// Vocabularies is empty, or lists the values of each feature that is a text. Its column holds
	// indexes into that list, and is one-hot encoded.
	Vocabularies [][]string
	// Classes has the names of the labels 0, 1 and so on, if they are texts.
	Classes []string
	// TextLabels makes the model say so, even if all Classes look like numbers.
	TextLabels bool
	// UnknownIsNull lets the model take a text that is not in its vocabulary for NULL.
	UnknownIsNull bool
	// Classify makes BoostedTrees a classifier. The labels of a classifier are the integers from 0.
	Classify bool
	// L2 is the penalty on squared weights or leaf values: scikit-learn's alpha, 1/C or
	// l2_regularization.
	L2 float64
	// Iterations is the number of boosting rounds, or the most steps of Logistic and KMeans.
	Iterations int
	Seed       uint64

	Clusters int
	Restarts int // runs of KMeans, which share their passes

	LearningRate float64
	Depth        int
	MinLeafRows  int
	Bins         int // of a feature's histogram
}

// Defaults returns the default options of a kind.
func Defaults(kind Kind, features []string) Options {
	o := Options{
		Kind: kind, Features: features, L2: 1, Iterations: 100, Clusters: 8, Restarts: 10,
		LearningRate: 0.1, Depth: 6, MinLeafRows: 20, Bins: 255,
	}
	if kind == Linear || kind == BoostedTrees {
		o.L2 = 0
	}
	return o
}

func (o *Options) validate() error {
	if o.Kind != Linear && o.Kind != Logistic && o.Kind != KMeans && o.Kind != BoostedTrees {
		return txt.Errorf("%w: unknown kind %q", ErrOptions, o.Kind)
	}
	for _, r := range []struct {
		name               string
		value, least, most int
	}{
		{"the number of features", len(o.Features), 1, MaxFeatures},
		{"the number of numeric features and different texts", o.width(), 1, MaxFeatures},
		{"iterations", o.Iterations, 1, MaxIterations},
		{"clusters", o.Clusters, 1, MaxClusters},
		{"restarts", o.Restarts, 1, MaxRestarts},
		{"depth", o.Depth, 1, MaxDepth},
		{"min_leaf_rows", o.MinLeafRows, 1, MaxRows},
		{"bins", o.Bins, 2, MaxBins},
	} {
		if r.value < r.least || r.value > r.most {
			return fmt.Errorf("%w: %s must be from %d to %d", ErrOptions, r.name, r.least, r.most)
		}
	}
	switch {
	case !(o.L2 >= 0 && o.L2 <= MaxMagnitude):
		return fmt.Errorf("%w: l2 must be from 0 to %g", ErrOptions, MaxMagnitude)
	case !(o.LearningRate > 0 && o.LearningRate <= 1):
		return fmt.Errorf("%w: learning_rate must be above 0 and at most 1", ErrOptions)
	case len(o.Classes) > 0 && !o.classifies():
		return fmt.Errorf("%w: only a classifier can have a text label", ErrOptions)
	case len(o.Vocabularies) > len(o.Features):
		return fmt.Errorf("%w: there are more vocabularies than features", ErrOptions)
	case o.Classify && (o.Kind == Linear || o.Kind == KMeans):
		return fmt.Errorf("%w: kind %s cannot classify", ErrOptions, o.Kind)
	}
	// Refuse a name now that the finished model could not have.
	spec := model.Spec{Outputs: []model.Output{{}}}
	for _, name := range o.Features {
		spec.Inputs = append(spec.Inputs, model.Input{Name: name})
	}
	_, err := model.New(spec)
	return err
}

func (o *Options) classifies() bool { return o.Classify || o.Kind == Logistic }
