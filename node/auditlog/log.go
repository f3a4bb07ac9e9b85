package auditlog

import (
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf16"

	"weir/node/config"
)

// Limits that keep strangers from pushing other events out of the log.
const (
	MaxFieldBytes        = 1024
	MaxRefusalsPerClient = 120  // per minute and address
	MaxRefusals          = 1200 // per minute
)

// The values of Event.Kind.
const (
	Login       = "login"
	Denied      = "denied"      // a request that lacked credentials or a privilege
	Statement   = "statement"   // an administrative statement in a session of this node
	Transaction = "transaction" // one in a block, through whichever node it came
	Command     = "command"
	Suppressed  = "suppressed" // the number of refusals beyond the limits
)

// Event is one line of the log.
type Event struct {
	Time     time.Time `json:"time"` // set by Record, like OK
	Kind     string    `json:"event"`
	OK       bool      `json:"ok"`
	Protocol string    `json:"protocol,omitempty"`
	Client   string    `json:"client,omitempty"` // address and port, which identify a session
	Method   string    `json:"method,omitempty"`
	Role     string    `json:"role,omitempty"`
	Subject  string    `json:"subject,omitempty"`  // who acted as the role
	Name     string    `json:"name,omitempty"`     // of the subject, for people
	Database string    `json:"database,omitempty"` // private, of a statement or a transaction
	Action   string    `json:"action,omitempty"`
	Height   int64     `json:"height,omitempty"`
	Tx       string    `json:"tx,omitempty"`
	Error    string    `json:"error,omitempty"`
	Count    int       `json:"count,omitempty"`
}

// Log is an audit log. It is safe for concurrent use. A nil *Log discards events.
type Log struct {
	file     rotatingFile
	fallback *slog.Logger

	mu         sync.Mutex
	minute     time.Time      // start of the window in which refusals are counted
	byClient   map[string]int // has at most MaxRefusals entries
	refusals   int
	suppressed int
}

// Open returns the log of a home, or nil if it is off. Events that cannot be written go to
// fallback.
func Open(home string, c config.Audit, fallback *slog.Logger) *Log {
	if c.File == "" {
		return nil
	}
	l := &Log{fallback: fallback}
	if c.File != config.AuditStderr {
		l.file = rotatingFile{config.Resolve(home, c.File), int64(c.FileMiB) << 20, c.Files}
	}
	return l
}

// Record appends an event.
func (l *Log) Record(e Event) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if e.Error == "" || e.Client == "" || l.admitRefusal(e.Client) {
		l.write(e)
	}
}

func (l *Log) admitRefusal(client string) bool {
	if time.Since(l.minute) >= time.Minute {
		l.minute, l.byClient, l.refusals = time.Now(), map[string]int{}, 0
	}
	host, _, _ := net.SplitHostPort(client)
	if host = cmp.Or(host, client); l.refusals < MaxRefusals &&
		l.byClient[host] < MaxRefusalsPerClient {
		l.byClient[host]++
		l.refusals++
		return true
	}
	if l.suppressed++; l.suppressed == 1 {
		time.AfterFunc(time.Minute, l.Flush)
	}
	return false
}

// Flush records how many refusals were suppressed, if any.
func (l *Log) Flush() {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.suppressed > 0 {
		l.write(Event{Kind: Suppressed, Count: l.suppressed, Error: fmt.Sprintf(
			"more than %d refusals a minute for one address, or %d in all", MaxRefusalsPerClient,
			MaxRefusals)})
		l.suppressed = 0
	}
}

func (l *Log) write(e Event) {
	e.Time, e.OK = time.Now().UTC(), e.Error == ""
	for _, field := range []*string{&e.Role, &e.Subject, &e.Name, &e.Action, &e.Error} {
		if len(*field) > MaxFieldBytes {
			*field = strings.ToValidUTF8((*field)[:MaxFieldBytes], "") + "..."
		}
	}
	line, err := json.Marshal(e)
	if err == nil {
		err = l.file.append(escapeUnprintable(string(line)) + "\n")
	}
	if err != nil {
		l.fallback.Error("cannot write the audit log", "err", err, "event", string(line))
	}
}

// escapeUnprintable escapes the characters that JSON allows but terminals act on.
func escapeUnprintable(line string) string {
	var b strings.Builder
	for _, r := range line {
		if unicode.IsPrint(r) {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.String()
}
