// Package decode makes rows of records: it finds the fields of a record and reads each as the type
// of its column, as package client reads files.
//
//	frame.Rule, settings.Source, client.Schema --> New --> Shape: implements pump.Shape
//	record --> Shape.Row --> row, or a *record.Bad that names the column
//
// What a rule says is checked against the relation at once; a record never makes it stop. Nothing
// is guessed: a value with two readings is bad, and names the setting that settles it.
package decode
