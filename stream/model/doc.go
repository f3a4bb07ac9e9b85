// Package model evaluates machine learning models deterministically.
//
// A model is a straight-line program over numbered slots, each of which holds one float64. The
// inputs fill the first slots. Every [Step] reads a list of earlier slots and appends its results,
// so selecting and concatenating features costs nothing. Tree ensembles, linear layers and
// distances to centres are steps; imputers, scalers and one-hot encoders are element-wise steps.
// NaN represents NULL throughout.
//
// [New] builds a [Model] from a [Spec], and [Decode] from its canonical bytes, whose SHA-256 is the
// model's version. A [Predictor] evaluates and explains it. [Model.Work] and [Model.ExplainWork]
// bound the cost of a call. docs/spec/models.md specifies the bytes and the order of every
// floating-point operation.
//
// A result must never depend on the platform or on earlier rows, and no decoded model may panic.
package model
