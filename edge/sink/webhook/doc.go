// Package webhook implements the sink that posts changes to an HTTP endpoint in signed requests.
//
// Requests contain up to 100 changes and are sent one at a time. After a 2xx response, the position
// is saved in a file. Any other outcome causes a retry or stops the sink; a change must never be
// skipped.
//
// Delivery is at least once and in order. A response can be lost, so a request may be repeated. The
// repeat has an identical body and the same Idempotency-Key, because the content of a request
// depends only on the changes.
//
// The headers and the signature follow standardwebhooks.com, with an Ed25519 key (v1a). The URL
// comes only from the operator's configuration, never from SQL or data, and redirects are not
// followed.
package webhook
