// Package release tests what is shipped to users: the files that scripts/release builds, the module
// that scripts/publish-as publishes, the changelog and the third-party licences. It contains only
// tests.
package release
