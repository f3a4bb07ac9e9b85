package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"weir/stream/sql/parse"
)

const help = `Type a statement and end it with a semicolon; it may take several lines.
  \d            list streams, tables and views
  \d NAME       list the columns of a stream, table or view
  \? or help    show this help
  \q or exit    quit, as Ctrl-D does
Arrow up brings back earlier lines. Ctrl-C clears the input, or cancels the running statement.
`

// Terminal reports whether in and out are a terminal that a person can type into.
func Terminal(in io.Reader, out io.Writer) bool {
	i, ok := in.(*os.File)
	o, ok2 := out.(*os.File)
	return ok && ok2 && term.IsTerminal(int(i.Fd())) && term.IsTerminal(int(o.Fd()))
}

// Prompt reads statements from a terminal and runs each, until the person has enough or ctx ends.
// run writes the answer, or the refusal, to out.
func (s *Session) Prompt(ctx context.Context, in, screen *os.File,
	run func(ctx context.Context, statement string, out io.Writer),
) error {
	before, err := term.MakeRaw(int(in.Fd()))
	if err != nil {
		return fmt.Errorf("read keys from the terminal: %w", err)
	}
	defer func() { _ = term.Restore(int(in.Fd()), before) }()
	p := prompt{
		block: s.InBlock, keys: shellListen(ctx, in), run: run,
		size: func() (int, int, error) { return term.GetSize(int(screen.Fd())) },
	}
	return p.loop(ctx, screen)
}

// prompt is a conversation.
type prompt struct {
	keys  *keyboard
	run   func(ctx context.Context, statement string, out io.Writer)
	block func() (open, failed bool)
	size  func() (width, height int, err error)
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
			_ = t.SetSize(w, h) // it redraws, and may fail as any write to the screen may
		}
		t.SetPrompt(p.sign(typed != ""))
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
			c := command(line)
			if c.end {
				return nil
			}
			fmt.Fprint(t, c.say)
			line = c.statements
		}
		list, rest, _ := parse.Split(typed + line + "\n")
		if typed = rest; typed != "" {
			typed += "\n"
		}
		for _, one := range list {
			if !p.one(ctx, one, t) {
				break
			}
		}
	}
}

// sign is what stands before the line: a star within a transaction block, an exclamation mark if
// that has failed, a dash within a statement.
func (p *prompt) sign(within bool) string {
	mark := "=> "
	if within {
		mark = "-> "
	}
	if open, failed := p.block(); failed {
		mark = "!" + mark
	} else if open {
		mark = "*" + mark
	}
	return "weir" + mark
}

// one runs a statement; it returns false if Ctrl-C has stopped it.
func (p *prompt) one(ctx context.Context, statement string, out io.Writer) bool {
	ctx, cancel := context.WithCancel(ctx)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		p.keys.watch(ctx, cancel)
	}()
	p.run(ctx, statement, out)
	through := ctx.Err() == nil
	cancel()
	<-watched
	return through
}

// spoken is what a line at the beginning of a statement asks for.
type spoken struct {
	statements string
	say        string
	end        bool // of the conversation
}

// command reads a line that may be no SQL.
func command(line string) spoken {
	word := strings.TrimSuffix(strings.TrimSpace(line), ";")
	switch strings.ToLower(word) {
	case `\q`, "exit", "quit":
		return spoken{end: true}
	case `\?`, `\h`, "help":
		return spoken{say: help}
	case `\d`:
		return spoken{statements: "SHOW SOURCES; SHOW TABLES; SHOW VIEWS;"}
	}
	if name, ok := strings.CutPrefix(word, `\d `); ok {
		return spoken{statements: "DESCRIBE " + strings.TrimSpace(name) + ";"}
	}
	if strings.HasPrefix(word, `\`) {
		return spoken{say: "There is no command " + word + `. Type \? for help.` + "\n"}
	}
	return spoken{statements: line}
}
