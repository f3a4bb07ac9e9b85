// Package attestation encodes the document of an attested answer: the question, the rows, their
// caveats and the rules behind them. Validators put its salted digest into the results of a block.
// See docs/spec/attestations.md.
//
// A document must never contain a sentence for people, since releases may word those differently.
package attestation
