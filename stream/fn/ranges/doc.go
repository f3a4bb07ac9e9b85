// Package ranges declares the functions and operators of ranges and multiranges. All of them see a
// value as its ascending list of ranges (value.Ranges), so one implementation serves both.
//
// Their results must never depend on the session's settings.
package ranges
