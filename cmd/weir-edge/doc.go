// Command weir-edge is weir edge as a standalone binary, for small machines next to serial lines
// and meters. It contains no node, and omits the features that such machines rarely need and that
// require large libraries: message queue sources and all sinks.
package main
