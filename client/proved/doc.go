// Package proved is the former name of weir/light/changefeed.
//
// Deprecated: Use weir/light/changefeed, which has the same API.
package proved
