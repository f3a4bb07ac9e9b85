package wirediff

import (
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
)

// Program is a list of steps, in the syntax that the package documentation describes.
type Program []string

func (p Program) String() string { return strings.Join(p, "\n") }

const (
	copyIn = "COPY t FROM STDIN (FORMAT csv)"
	sleep  = "SELECT pg_sleep(3600)"
)

type message = pgproto3.FrontendMessage

// messages returns the messages of a step, which must be well formed.
func messages(step string) []message {
	head, text, _ := strings.Cut(step, ":")
	words, text := strings.Fields(head), strings.TrimSpace(text)
	name := func(i int) string { return strings.TrimPrefix(words[i], "_") }
	switch words[0] {
	case "parse":
		return []message{&pgproto3.Parse{Name: name(1), Query: text}}
	case "bind":
		m := &pgproto3.Bind{DestinationPortal: name(1), PreparedStatement: name(2)}
		if words[3] == "binary" {
			m.ResultFormatCodes = []int16{pgproto3.BinaryFormat}
		}
		for v := range strings.FieldsSeq(text) {
			m.Parameters = append(m.Parameters, []byte(v))
		}
		return []message{m}
	case "describe":
		return []message{&pgproto3.Describe{ObjectType: words[1][0], Name: name(2)}}
	case "execute":
		limit, _ := strconv.Atoi(words[2])
		return []message{&pgproto3.Execute{Portal: name(1), MaxRows: uint32(limit)}}
	case "close":
		return []message{&pgproto3.Close{ObjectType: words[1][0], Name: name(2)}}
	case "flush":
		return []message{&pgproto3.Flush{}}
	case "sync":
		return []message{&pgproto3.Sync{}}
	case "query":
		return []message{&pgproto3.Query{String: text}}
	case "run":
		return concat("parse _: "+text, "bind _ _ text", "describe P _", "execute _ "+words[1])
	case "copy":
		out := messages(words[1] + " 0: " + copyIn)
		for line := range strings.FieldsSeq(text) {
			out = append(out, &pgproto3.CopyData{Data: []byte(line + "\n")})
		}
		if words[2] == "fail" {
			return append(out, &pgproto3.CopyFail{Message: "the client gives up"})
		}
		return append(out, &pgproto3.CopyDone{})
	case "cancel":
		return concat(words[1]+" 0: "+sleep, "sync")
	}
	panic("wirediff: unknown step " + step)
}

func concat(steps ...string) (out []message) {
	for _, s := range steps {
		out = append(out, messages(s)...)
	}
	return out
}

// endsExchange reports whether a client waits for the replies after a step.
func endsExchange(step string) bool {
	return slices.ContainsFunc([]string{"flush", "sync", "query", "copy query", "cancel"},
		func(prefix string) bool { return strings.HasPrefix(step, prefix) })
}
