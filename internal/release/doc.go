// Package release tries what scripts/release writes, as somebody who has nothing but its files. It
// is no part of any program.
package release
