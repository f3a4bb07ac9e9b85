// Package volatile implements the volatile functions, whose results differ from call to call:
// nextval and the other sequence functions, random numbers and random UUIDs.
//
// They obtain their values from the fn.VolatileSource in the evaluation environment, and must never
// use any other source. Validators derive the values from replicated state, so that all get the
// same results. For an ad hoc query, the node that runs it supplies them. Sequences are passed by
// relation id, to which the binder has resolved their names.
package volatile
