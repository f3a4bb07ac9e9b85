// Package project reads the SQL files of an application's folder, and puts the members of a
// database into them. It never parses their statements.
package project
