// Package scenario contains end-to-end tests of networks of several processes: rolling upgrades
// under load, and health reporting while nodes are down. It has no other code.
package scenario
