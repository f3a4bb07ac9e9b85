package main

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"weir/node"
)

// versionInfo says what this binary was built from.
type versionInfo struct {
	Version  string `json:"version"`
	Revision string `json:"revision,omitempty"`
	Modified bool   `json:"modified,omitempty"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

// buildVersion reads what the compiler stamped into the binary.
func buildVersion() versionInfo {
	v := versionInfo{
		Version: node.Version, Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH,
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return v
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			v.Revision = s.Value
		case "vcs.modified":
			v.Modified = s.Value == "true"
		}
	}
	return v
}

// String is what weir --version prints.
func (v versionInfo) String() string {
	of := ""
	if v.Revision != "" {
		if of = ", revision " + v.Revision[:min(len(v.Revision), 12)]; v.Modified {
			of += " with changes"
		}
	}
	return fmt.Sprintf("weir %s%s, %s, %s", v.Version, of, v.Go, v.Platform)
}

func versionCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:     "version",
		Short:   "Print the version of weir",
		Example: "  weir version --output json",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			v := buildVersion()
			return sh.print(v, func() {
				fmt.Fprintln(sh.out, v)
			})
		},
	}
}
