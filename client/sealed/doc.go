// Package sealed encrypts values for named readers, and decrypts them.
//
//	writer   column --> Key.SealColumn --> cells: a bytea column
//	                    Key.Wrap --------> envelope: the table sealed_keys
//	reader   cells, envelopes, an identity --> Opener.Open --> column
//
// It uses envelope encryption (docs/spec/sealed.md). A value of any SQL type is encrypted with
// XChaCha20-Poly1305 into a cell, and the key is encrypted to its readers with age. To the network,
// cells and envelopes are ordinary bytes, so no consensus rule depends on this package.
//
// A cell is bound to its Location, which consists of the network, the relation and the column. Code
// that opens cells on behalf of others must take the location from where the rows were actually
// read, never from the request. Otherwise a cell that was copied into another relation would open
// there.
//
// Keys and nonces are random. No encryption key is derived from the signing key, because its theft
// would then expose everything that it ever sealed. As a result, equal rows are sealed to different
// bytes each time, and a loaded file is recognised by its text rather than by the bytes that are
// sent. The fingerprint that the network stores of that text is keyed (MarkSecret), because a plain
// hash would confirm a guess.
//
// The package must never write a secret anywhere except to the files of Keyring and NewIdentity,
// and no error message may contain a secret or part of a value.
package sealed
