/** The exceptions of the library. All are unchecked, and have an SQLSTATE. */
package weir.error;
