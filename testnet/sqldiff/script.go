package sqldiff

import (
	"context"
	"fmt"
	"strings"
)

// RunScript compares a hand-written program with one statement per line, the flags of the grammar,
// and comments after "--". It is stricter than Run: both systems must return the same SQLSTATE,
// unless a line is marked #refused, in which case Weir must fail. Notices and raised messages are
// compared as in routine programs.
func (t *Tester) RunScript(ctx context.Context, script string) error {
	r := &run{weir: t.weir, postgres: t.postgres, strict: true}
	if err := r.begin(ctx); err != nil {
		return err
	}
	for line := range strings.Lines(script) {
		if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "--") {
			continue
		}
		sql := flagPattern.ReplaceAllString(line, "")
		s := statement{root: &node{text: sql, flags: flagsOf(line) | defines}}
		s.prepared = s.flags()&extended != 0
		if _, err := r.step(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", sql, err)
		}
	}
	return nil
}
