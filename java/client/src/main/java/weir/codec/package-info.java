/** The byte formats of docs/spec. This package is not part of the API. */
package weir.codec;
