// Package statement is the format of a statement: one HTML file with a party's lines for a closed
// period, their totals, and the formulas and approvers as of the close.
//
//	Request ──SQL──► validators ──attested answer──► Parse ──► Statement ──Page──► file
//	                                     ▲                                           │
//	                                     └─────────────────── Unwrap ◄───────────────┘
//
// The file contains its request and its attested answer. A verifier checks that the answer is for
// the query of that request, builds the page again, and compares the bytes. What a browser displays
// is thus what was proven.
//
// The query and the page are therefore frozen with their format number. They must never depend on
// the trust root, the clock, or wording that belongs to a release.
package statement
