// Package texttype reads the types of PostgreSQL that Weir keeps as text: addresses of networks and
// figures. Each text that means a value becomes the one that PostgreSQL writes, so equal values are
// equal texts.
//
// In: text. Out: text. It computes nothing with the values.
package texttype
