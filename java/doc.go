// Package java has the tests that build and run the Maven projects in this directory: the client
// library, and the connector for Flink.
package java
