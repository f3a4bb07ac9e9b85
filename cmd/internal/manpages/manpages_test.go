package manpages

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestPlainTextIsNotMarkup(t *testing.T) {
	const text, list = "writes <view>_errors for SELECT *, count(*) and _a_", "  a   one\n  bc  two"
	root := &cobra.Command{Use: "pump", Short: "Move water", Long: text + "\n\n" + list}
	root.Flags().String("to", "", "`file` that "+text)
	page := Write(t, root)
	for _, want := range []string{"\n" + text, list, "file that " + text} {
		if !strings.Contains(page, want) {
			t.Errorf("%s\nlacks %q", page, want)
		}
	}
}
