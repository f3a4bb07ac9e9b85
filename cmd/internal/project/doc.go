// Package project reads the SQL files of an application's folder. It never interprets them.
package project
