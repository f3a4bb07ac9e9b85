// Package scan reads a whole relation from untrusted nodes, piece by piece, and verifies each piece
// against an app hash. It is the input of Iceberg exports and of the Spark data source. Unlike a
// light node, it runs no SQL and holds only one piece at a time.
//
// The package must never return a row or a definition that the app hash does not prove. Whether the
// app hash deserves trust is for the caller to establish.
package scan
