/** SQL types, and their values in Java. {@link weir.value.Kind} lists the classes. */
package weir.value;
