// Package ddl binds CREATE, ALTER, DROP, GRANT and ERASE: what defines, changes and removes
// relations, indexes, functions and rights.
//
// In go syntax trees, out come bound statements with the catalog.Relation that would be. Nothing is
// defined here: the catalog is only read.
package ddl
