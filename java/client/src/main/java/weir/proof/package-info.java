/**
 * Verifies headers and proofs, and fetches them from nodes that are not trusted. It must never return what does not
 * follow from the trust root. This package is not part of the API.
 */
package weir.proof;
