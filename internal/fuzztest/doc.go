// Package fuzztest has the properties that the fuzz targets of decoders share: allocation that is
// bounded by the input, and a single encoding for each value. scripts/fuzz runs the targets.
//
// Only tests may import it.
package fuzztest
