// Command gen generates ctype.bin from the GNU C library's file i18n_ctype, which is in turn
// generated from the Unicode Character Database. Run it in stream/ctype:
//
//	go run ./gen -source /usr/share/i18n/locales/i18n_ctype -version 14.0.0
//
// The output is a two-stage lookup table with three sections:
//
//   - One byte for every 256 code points, giving the number of their block.
//   - 256 records of 9 bytes: a bit mask of classes, then the offsets to the lower-case and
//     upper-case forms as big-endian int32.
//   - The blocks, each with one record number for each of its 256 code points.
package main
