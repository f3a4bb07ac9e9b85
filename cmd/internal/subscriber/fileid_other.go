//go:build !linux && !darwin

package subscriber

import "io/fs"

func fileID(fs.FileInfo) string { return "" }
