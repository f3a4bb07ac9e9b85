//go:build !linux && !darwin

package main

import "io/fs"

func fileID(fs.FileInfo) string { return "" }
