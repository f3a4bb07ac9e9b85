/** Signs writes to a Weir network, and verifies what its nodes answer. Start with {@link weir.Client}. */
package weir;
