package config

import (
	"slices"
	"testing"
)

func TestOrigins(t *testing.T) {
	for origin, valid := range map[string]bool{
		"http://localhost:5173": true, "https://a.example": true, "http://[::1]:8080": true,
		"*": false, "null": false, "": false, "https://*.example": false, "a.example": false,
		"https://a.example/": false, "https://A.example": false, "https://a.example:443": false,
		"https://u@a.example": false, "file://a": false,
	} {
		c := Default()
		c.Listen.Origins = []string{origin}
		read, err := Parse([]byte(c.Text()))
		if (err == nil) != valid || valid && !slices.Equal(read.Listen.Origins, c.Listen.Origins) {
			t.Errorf("%q: %q, %v", origin, read.Listen.Origins, err)
		}
	}
}
