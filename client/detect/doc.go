// Package detect infers the format of a text file that is to be loaded into a known relation: its
// separator, header line, date order and decimal mark. The encoding is never inferred.
//
//	bytes            --> FindText   --> Text: characters
//	characters       --> FindLayout --> Layout: separator, header  --> Records: fields
//	fields and types --> Parser     --> values
//	                  each step may return a *Refusal, which names the flag to set
//
// The chosen CSV dialect is the one under which the header names the columns and the fields parse
// as their types. A property that the data determines is used and reported in a one-line note. An
// ambiguous file is refused rather than guessed at.
//
// The package reads only the input that it is given. It must never access files, the network or the
// clock.
package detect
