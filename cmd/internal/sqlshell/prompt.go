package sqlshell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"golang.org/x/term"

	"weir/stream/sql/parse"
)

const promptHelp = `Type a statement and end it with a semicolon; it may take several lines.
  \d            list streams, tables and views
  \d NAME       list the columns of a stream, table or view
  \? or help    show this help
  \q or exit    quit, as Ctrl-D does
Arrow up brings back earlier lines. Ctrl-C clears the input, or cancels the running statement.
`

// isInteractive reports whether both in and out are terminals.
func isInteractive(in io.Reader, out io.Writer) bool {
	i, ok := in.(*os.File)
	o, ok2 := out.(*os.File)
	return ok && ok2 && term.IsTerminal(int(i.Fd())) && term.IsTerminal(int(o.Fd()))
}

// Prompt runs a read-eval-print loop on a terminal until the user quits or ctx is done. run
// executes a statement and writes its result or error to out.
func (s *session) Prompt(ctx context.Context, in, screen *os.File,
	run func(ctx context.Context, statement string, out io.Writer),
) error {
	before, err := term.MakeRaw(int(in.Fd()))
	if err != nil {
		return fmt.Errorf("read keys from the terminal: %w", err)
	}
	defer func() { _ = term.Restore(int(in.Fd()), before) }()
	p := prompt{
		txStatus: s.TxStatus, keys: newKeyboard(ctx, in), run: run,
		size: func() (int, int, error) { return term.GetSize(int(screen.Fd())) },
	}
	return p.loop(ctx, screen)
}

// prompt is the state of an interactive session.
type prompt struct {
	keys     *keyboard
	run      func(ctx context.Context, statement string, out io.Writer)
	txStatus func() (open, failed bool)
	size     func() (width, height int, err error)
}

func (p *prompt) loop(ctx context.Context, screen io.Writer) error {
	t := term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{p.keys, screen}, "")
	t.History = &history{}
	fmt.Fprint(t, "Type help for help, and a semicolon to end a statement.\n")
	typed := ""
	for {
		if w, h, err := p.size(); err == nil && w > 0 {
			_ = t.SetSize(w, h) // redraws; errors are those of any write to the screen
		}
		t.SetPrompt(p.text(typed != ""))
		line, err := t.ReadLine()
		switch {
		case errors.Is(err, io.EOF):
			fmt.Fprint(t, "\n")
			return nil
		case err != nil && !errors.Is(err, term.ErrPasteIndicator):
			return fmt.Errorf("read a line from the terminal: %w", err)
		case p.keys.dropped():
			typed = ""
			continue
		}
		if typed == "" {
			c := parseMetaCommand(line)
			if c.end {
				return nil
			}
			fmt.Fprint(t, c.message)
			line = c.statements
		}
		list, rest, _ := parse.Split(typed + line + "\n")
		if typed = rest; typed != "" {
			typed += "\n"
		}
		for _, one := range list {
			if !p.runStatement(ctx, one, t) {
				break
			}
		}
	}
}

// text returns the prompt string. As in psql, * marks an open transaction, ! a failed one, and -
// the continuation of a statement.
func (p *prompt) text(within bool) string {
	mark := "=> "
	if within {
		mark = "-> "
	}
	if open, failed := p.txStatus(); failed {
		mark = "!" + mark
	} else if open {
		mark = "*" + mark
	}
	return "weir" + mark
}

// runStatement runs a statement, and returns false if Ctrl-C cancelled it.
func (p *prompt) runStatement(ctx context.Context, statement string, out io.Writer) bool {
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { p.keys.watch(ctx, cancel) })
	p.run(ctx, statement, out)
	completed := ctx.Err() == nil
	cancel()
	watching.Wait()
	return completed
}

// promptAction is the meaning of a line that is typed at the start of a statement.
type promptAction struct {
	statements string
	message    string
	end        bool // quit
}

// parseMetaCommand interprets a line that may be a command such as \d rather than SQL.
func parseMetaCommand(line string) promptAction {
	word := strings.TrimSuffix(strings.TrimSpace(line), ";")
	switch strings.ToLower(word) {
	case `\q`, "exit", "quit":
		return promptAction{end: true}
	case `\?`, `\h`, "help":
		return promptAction{message: promptHelp}
	case `\d`:
		return promptAction{statements: "SHOW SOURCES; SHOW TABLES; SHOW VIEWS;"}
	}
	if name, ok := strings.CutPrefix(word, `\d `); ok {
		return promptAction{statements: "DESCRIBE " + strings.TrimSpace(name) + ";"}
	}
	if strings.HasPrefix(word, `\`) {
		return promptAction{message: "There is no command " + word + `. Type \? for help.` + "\n"}
	}
	return promptAction{statements: line}
}
