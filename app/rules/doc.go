// Package rules finds the definitions behind an answer, with who controls and who has approved
// each. See "Proof files" in docs/spec/joint.md.
//
// Validators use it for attested answers, and verifiers for self-contained files, so both have the
// same hash. It must never read the state other than through its RangeReader.
package rules
