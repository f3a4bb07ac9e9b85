package load

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"weir/internal/term"
)

const (
	barWidth       = 20
	redrawInterval = 100 * time.Millisecond // on a terminal
	lineInterval   = 5 * time.Second        // elsewhere, where each update is a new line
)

// Progress displays how much of a set of files is committed. On a terminal it redraws one line;
// elsewhere it prints a line periodically.
type Progress struct {
	mu       sync.Mutex
	out      io.Writer
	terminal bool
	total    int64 // size of all files, or 0 to count only the current one
	size     int64 // size of the current file
	past     int64 // size of the finished files
	at       int64 // committed bytes of the current file
	file     *File
	rows     uint64
	start    time.Time
	drawn    time.Time
	shown    bool
}

// NewProgress returns a Progress for files with the given total size in bytes.
func NewProgress(out io.Writer, total int64) *Progress {
	now := time.Now()
	return &Progress{out: out, terminal: term.IsTerminal(out), total: total, start: now, drawn: now}
}

// SizeOf returns the total size of those names that are regular files.
func SizeOf(names []string) (total int64) {
	for _, name := range names {
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			total += info.Size()
		}
	}
	return total
}

// open starts the next file.
func (p *Progress) open(in *input, f *File) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.file, p.size, p.at = f, in.size(), 0
	if in.copied && p.total > 0 {
		p.total += p.size
	}
}

// done records that a file is fully committed.
func (p *Progress) done(in *input) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.file, p.at = nil, 0
	p.past += in.size()
}

// add counts committed rows.
func (p *Progress) add(rows int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rows += uint64(rows)
}

// reached records the text offset up to which the current file is committed.
func (p *Progress) reached(text int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.file == nil {
		return
	}
	p.at = min(p.size, p.file.Bytes(text))
	every := lineInterval
	if p.terminal {
		every = redrawInterval
	}
	if now := time.Now(); now.Sub(p.drawn) >= every {
		p.draw(now)
	}
}

// Finish clears the progress line on a terminal.
func (p *Progress) Finish() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown && p.terminal {
		fmt.Fprint(p.out, "\r\x1b[K")
	}
}

// draw writes the progress line. The caller must hold mu.
func (p *Progress) draw(now time.Time) {
	p.drawn, p.shown = now, true
	line := p.line(now)
	if p.terminal {
		fmt.Fprintf(p.out, "\r%s\x1b[K", line)
		return
	}
	fmt.Fprintln(p.out, line)
}

// line renders [#####     ]  50%  14.5 of 29.0 MB  5.1 MB/s  3 s left  500000 rows
func (p *Progress) line(now time.Time) string {
	total, done := max(p.total, p.past+p.size), p.past+p.at
	share := 1.0
	if total > 0 {
		share = min(1, float64(done)/float64(total))
	}
	text := fmt.Sprintf("%3.0f%%  %.1f of %.1f MB", 100*share, float64(done)/1e6, float64(total)/1e6)
	if p.terminal {
		full := int(share * barWidth)
		text = "[" + strings.Repeat("#", full) + strings.Repeat(" ", barWidth-full) + "] " + text
	}
	if rate := float64(done) / now.Sub(p.start).Seconds(); rate > 0 {
		left := time.Duration(float64(total-done) / rate * float64(time.Second))
		text += fmt.Sprintf("  %.1f MB/s  %s left", rate/1e6, left.Round(time.Second))
	}
	return fmt.Sprintf("%s  %d rows", text, p.rows)
}
