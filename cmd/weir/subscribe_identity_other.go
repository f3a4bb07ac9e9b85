//go:build !linux && !darwin

package main

import "io/fs"

func identity(fs.FileInfo) string { return "" }
