package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"

	"github.com/spf13/cobra"
)

// binaryCheck is the output of weir vote check.
type binaryCheck struct {
	File     string `json:"file"`
	SHA256   string `json:"sha256"`
	Platform string `json:"platform"`
	Version  string `json:"version"` // protocol version
	Height   string `json:"height"`
}

func voteCheckCommand(sh *shell) *cobra.Command {
	return sh.adminCommand(&cobra.Command{
		Use:   "check [FILE]",
		Short: "Check that a binary is the one that an upgrade vote approved",
		Long: "Compares the SHA-256 of FILE, or of this binary, with the hash that the vote on the\n" +
			"next protocol version lists for this platform.",
		Example: "  weir vote check\n  weir vote check weir-0.3.0/weir",
		Args:    cobra.MaximumNArgs(1),
	}, func(ctx context.Context, v *orgAdmin, args []string) error {
		file, err := os.Executable()
		if len(args) == 1 {
			file, err = args[0], nil
		}
		if err != nil {
			return err
		}
		plans, err := v.queryStrings(ctx, "SELECT version, height, binaries FROM weir_upgrade "+
			"WHERE height > 0 ORDER BY version DESC LIMIT 1")
		if err != nil {
			return err
		}
		if len(plans) == 0 {
			return fmt.Errorf("no upgrade is planned: weir vote upgrade proposes one")
		}
		c := binaryCheck{
			File: file, Platform: runtime.GOOS + "/" + runtime.GOARCH,
			Version: plans[0][0], Height: plans[0][1],
		}
		if err := c.compare(plans[0][2]); err != nil {
			return err
		}
		return sh.print(c, func() {
			fmt.Fprintf(sh.out, "%s is the binary for protocol version %s, which starts at block %s\n",
				c.File, c.Version, c.Height)
		})
	})
}

// compare hashes the file, and returns an error unless the upgrade lists that hash for this
// platform.
func (c *binaryCheck) compare(binaries string) error {
	f, err := os.Open(c.File)
	if err != nil {
		return err
	}
	defer f.Close()
	hash := sha256.New()
	if _, err := io.Copy(hash, f); err != nil {
		return fmt.Errorf("read %s: %w", c.File, err)
	}
	c.SHA256 = hex.EncodeToString(hash.Sum(nil))
	for _, line := range strings.Fields(binaries) {
		platform, want, _ := strings.Cut(line, "=")
		switch {
		case platform != c.Platform:
		case strings.EqualFold(want, c.SHA256):
			return nil
		default:
			return fmt.Errorf("%s has SHA-256 %s, but the vote was for %s: download the release again",
				c.File, c.SHA256, want)
		}
	}
	return fmt.Errorf("the vote named no binary for %s: compare SHA-256 %s with the release's",
		c.Platform, c.SHA256)
}
