// Package networks reads links.toml, which says how to reach the other networks that a network's
// servers stand for. Addresses and tokens are local to whoever has the file. They must never enter
// SQL or the replicated state, and nothing that these nodes answer is trusted.
package networks
