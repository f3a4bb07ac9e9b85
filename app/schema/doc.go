// Package schema manages SQL schemas: their owners, the privilege to create objects in them, and
// the search paths of roles. It also maintains the name keys in the catalog unit.
//
// In a network with several organisations, each owns a schema with its name, which is where its
// roles create objects by default. With a single organisation there is no such schema, and objects
// go to public.
//
// The package must never read rows. The caller supplies the list of organisations in [Network].
package schema
