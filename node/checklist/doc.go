// Package checklist checks a home against docs/operations/checklist.md, for weir doctor.
//
// It must never change the home, ask for a secret, or need the node to run.
package checklist
