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
	barWidth   = 20
	redrawEach = 100 * time.Millisecond // on a terminal
	lineEach   = 5 * time.Second        // elsewhere: whole lines, fewer of them
)

// Progress shows how much of some files is in: a line that is drawn again on a terminal, else a
// line now and then.
type Progress struct {
	mu       sync.Mutex
	out      io.Writer
	terminal bool
	total    int64 // bytes of all files, 0 if the one that is open counts alone
	size     int64 // of the one that is open
	past     int64 // of those before it
	at       int64 // of the one that is open
	file     *File
	rows     uint64
	start    time.Time
	drawn    time.Time
	shown    bool
}

// NewProgress begins with files of so many bytes in all.
func NewProgress(out io.Writer, total int64) *Progress {
	now := time.Now()
	return &Progress{out: out, terminal: term.IsTerminal(out), total: total, start: now, drawn: now}
}

// SizeOf adds up the files that have a size.
func SizeOf(names []string) (total int64) {
	for _, name := range names {
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			total += info.Size()
		}
	}
	return total
}

// open goes on to a file.
func (p *Progress) open(in *input, f *File) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.file, p.size, p.at = f, in.size(), 0
	if in.copied && p.total > 0 {
		p.total += p.size
	}
}

// done says that all of a file is in.
func (p *Progress) done(in *input) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.file, p.at = nil, 0
	p.past += in.size()
}

// add counts rows that are in.
func (p *Progress) add(rows int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rows += uint64(rows)
}

// reached says up to which byte of its text the open file is in.
func (p *Progress) reached(text int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.file == nil {
		return
	}
	p.at = min(p.size, p.file.Bytes(text))
	every := lineEach
	if p.terminal {
		every = redrawEach
	}
	if now := time.Now(); now.Sub(p.drawn) >= every {
		p.draw(now)
	}
}

// Finish ends the line on a terminal.
func (p *Progress) Finish() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown && p.terminal {
		fmt.Fprint(p.out, "\r\x1b[K")
	}
}

// draw writes the line; the caller holds the lock.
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
