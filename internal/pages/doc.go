// Package pages tests the documentation. Its tests run every command of README.md and docs/
// verbatim and in order, and compare the output with what the page shows. It has no other code.
//
// It also compiles the manual's Go examples in another module, and checks the names that
// docs/reference/go-api.md offers. That is the test of the public Go API.
//
// Each simulated reader runs in a sandbox with its own home, working directory and network
// namespace. The default ports are free there, /srv and /mnt are empty, and all processes exit with
// the test. This requires Linux with user namespaces; elsewhere the commands are not run.
package pages
