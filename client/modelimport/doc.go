// Package modelimport converts the files of machine learning libraries to Weir's model format.
//
// It reads XGBoost's JSON and UBJSON, LightGBM's text format, and ONNX. docs/reference/models.md
// lists the objectives and operators. An ONNX graph is executed symbolically on a batch of one row:
// operators that only move elements disappear, and the others become steps of the model.
//
// It must never approximate: whatever it cannot reproduce, it refuses by name. No file may make it
// panic, and the same file gives the same model on every platform.
package modelimport
