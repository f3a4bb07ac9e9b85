//go:build !amd64 || purego

package multisha

func sumVector([][32]byte, [][]byte) bool { return false }
