// Package scenario upgrades a network under load, one node after the other. It has tests alone.
package scenario
