// Package spill provides the temporary files to which queries spill, within a quota for the node.
//
// A file is unlinked as soon as it is created, where the operating system allows that, so its space
// is freed even if the node is killed, and erased rows cannot stay behind in it.
package spill
