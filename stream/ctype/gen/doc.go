// Command gen writes ctype.bin from the file i18n_ctype of the GNU C library, which its maintainers
// generate from the Unicode Character Database. Usage, in stream/ctype:
//
//	go run ./gen -source /usr/share/i18n/locales/i18n_ctype -version 14.0.0
//
// The format: for each 256 code points one byte, the number of their block; 256 records of 9 bytes,
// a bit for each class and the distances to the lower and the upper case as big-endian int32; and
// the blocks, which have the number of a record for each of 256 code points.
package main
