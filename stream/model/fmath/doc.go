// Package fmath computes the elementary functions of models with the same bits on every platform.
//
// The SQL functions exp and ln are correctly rounded and take microseconds, which is more than a
// whole prediction may take. These are fixed sequences of IEEE 754 operations, accurate to about
// 15 digits. docs/spec/models.md specifies them, so no operation may be reordered or fused.
package fmath
