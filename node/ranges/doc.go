// Package ranges serves light nodes with headers and with proven ranges of the state. See
// client/ranges and docs/spec/ranges.md.
//
//	GET  /v1/way?height=&trust=  the chain of trust from one header to another
//	POST /v1/ranges              ranges of units and streams, proven at one height
//	POST /v1/link                the next rows for a linked network; see app/link
//
// It deals only in keys and offsets, and never sees a statement. It denies by default: unitRules
// and keyRules list who may read each kind of unit and key, and package authn decides who may read
// a relation. It reads committed state and changes nothing.
package ranges
