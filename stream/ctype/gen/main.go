package main

import (
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// classes lists the character classes in bit order.
var classes = []string{"upper", "lower", "alpha", "digit", "space", "punct", "graph", "print"}

type record struct {
	class        byte
	lower, upper int32
}

func main() {
	source := flag.String("source", "", "the file i18n_ctype")
	version := flag.String("version", "", "the Unicode version that it must have")
	flag.Parse()
	if err := run(*source, *version); err != nil {
		log.Fatal(err)
	}
}

func run(source, version string) error {
	text, err := os.ReadFile(source)
	if err != nil {
		return err
	}
	if !strings.Contains(string(text), "for Unicode "+version+".") {
		return fmt.Errorf("%s does not describe Unicode %s", source, version)
	}
	table, err := pack(read(string(text)))
	if err != nil {
		return err
	}
	return os.WriteFile("ctype.bin", table, 0o644)
}

var codePoint = regexp.MustCompile(`<U([0-9A-F]+)>`)

// read returns the record of every code point.
func read(text string) []record {
	all := make([]record, utf8.MaxRune+1)
	for line := range strings.Lines(strings.ReplaceAll(text, "/\n", "")) {
		name, items, _ := strings.Cut(line, " ")
		bit := slices.Index(classes, name)
		for item := range strings.SplitSeq(items, ";") {
			var ends []int32
			for _, m := range codePoint.FindAllStringSubmatch(item, -1) {
				r, _ := strconv.ParseInt(m[1], 16, 32)
				ends = append(ends, int32(r))
			}
			switch {
			case len(ends) == 0:
			case name == "tolower":
				all[ends[0]].lower = ends[1] - ends[0]
			case name == "toupper":
				all[ends[0]].upper = ends[1] - ends[0]
			case bit >= 0:
				for r := ends[0]; r <= ends[len(ends)-1]; r++ {
					all[r].class |= 1 << bit
				}
			}
		}
	}
	return all
}

func pack(all []record) ([]byte, error) {
	var records []record
	var blocks []string
	var out []byte
	for part := range slices.Chunk(all, 256) {
		var block []byte
		for _, r := range part {
			block = append(block, intern(&records, r))
		}
		out = append(out, intern(&blocks, string(block)))
	}
	if len(records) > 256 || len(blocks) > 256 {
		return nil, errors.New("more than 256 records or blocks")
	}
	for _, r := range append(records, make([]record, 256-len(records))...) {
		out = binary.BigEndian.AppendUint32(append(out, r.class), uint32(r.lower))
		out = binary.BigEndian.AppendUint32(out, uint32(r.upper))
	}
	return append(out, strings.Join(blocks, "")...), nil
}

// intern returns the index of x in list, appending x if it is not yet present.
func intern[T comparable](list *[]T, x T) byte {
	i := slices.Index(*list, x)
	if i < 0 {
		i, *list = len(*list), append(*list, x)
	}
	return byte(i)
}
