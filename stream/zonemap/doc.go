// Package zonemap defines the chunks in which ad hoc queries read a relation.
//
// A [Chunk] can be listed without being decoded. Its zone map has the minimum and maximum of each
// integer and time column, so that a scan can skip the chunks that its filters and joins rule out.
package zonemap
