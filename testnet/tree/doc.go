// Package tree runs a parent network and its parts on one machine, as processes. Each network has
// its own subdirectory, in which the commands of package testnet work as usual.
package tree
