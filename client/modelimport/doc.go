// Package modelimport converts the files of machine learning libraries to Weir's model format.
//
// It reads XGBoost's JSON and UBJSON, LightGBM's text format, and ONNX. docs/reference/models.md
// lists the objectives and operators. An ONNX graph is executed symbolically on a batch of one row:
// operators that only move elements disappear, and the others become steps of the model.
//
// A file lacks much of what an estimator knows; Options supplies it. Check compares the converted
// model with the predictions of its library.
//
// It must never approximate: whatever it cannot reproduce, it refuses by name. No file may make it
// panic, and the same file gives the same model on every platform. If a change gives a file
// another model, Versions must keep returning the version that a release made of it.
package modelimport
