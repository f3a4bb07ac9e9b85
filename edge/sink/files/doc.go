// Package files implements the sink targets that write files:
//
//   - Folder writes complete blocks to a series of files in a directory.
//   - File atomically replaces a single file with the rows as of one height.
//   - Lines writes a continuous stream of lines, each of which carries its position.
//
// A Folder contains each change exactly once. A file is written as usage-0000000121.parquet.tmp,
// and is renamed to usage-0000000121-0000000180.parquet once it is complete and synced. The names
// specify the blocks that the files contain, so they serve as the sink's position; ten digits make
// them sort in order. The position is also stored in a small file before the rename, so that files
// that were moved away are not written again. A restart completes an interrupted rename.
//
// A stream only gains rows, so its files contain just those. Files of tables and views start with
// the columns weir_height, weir_index and weir_diff (1 or -1).
package files
