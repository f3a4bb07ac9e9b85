package load

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"

	"weir/client/detect"
	"weir/client/fileio"
	"weir/stream/value"
)

// maxColumnsJSON is the size of the largest JSON object of columns, which is held in memory.
const maxColumnsJSON = 256 << 20

var beginsWithColumn = regexp.MustCompile(`^\{"([^"\\]|\\.)*":\{"`)

// columnsAsLines converts what pandas' to_json writes by default to one object for each row:
//
//	{"a":{"0":1,"1":2}}   -->   {"column_1":0,"a":1}
//	                            {"column_1":1,"a":2}
//
// It returns nil for any other object.
func columnsAsLines(object string, cols []detect.Column) []byte {
	if object == "" {
		return nil
	}
	var names, index []string
	var rows [][]byte
	for name, column := range value.JSONParts(object) {
		if column[0] != '{' {
			return nil
		}
		names = append(names, value.UnquoteJSON(name))
		n := 0
		for key, member := range value.JSONParts(column) {
			if len(names) == 1 {
				index, rows = append(index, key), append(rows, nil)
			}
			if n == len(index) || index[n] != key {
				return nil
			}
			rows[n] = append(rows[n], ","+name+":"+member...)
			n++
		}
		if n < len(index) {
			return nil
		}
	}
	indexName := detect.FieldNames(append([]string{""}, names...))[0]
	// A relation that has a jsonb column for each member takes the object as one row.
	if detect.FindColumn(cols, indexName) < 0 && !slices.ContainsFunc(names, func(name string) bool {
		i := detect.FindColumn(cols, name)
		return i < 0 || cols[i].Type.Kind != value.JSONB && !cols[i].Type.IsJSON()
	}) {
		return nil
	}
	var lines []byte
	for i, key := range index {
		digits := key[1 : len(key)-1]
		if n, err := strconv.ParseInt(digits, 10, 64); err == nil && strconv.FormatInt(n, 10) == digits {
			key = digits
		}
		lines = append(append(append(lines, `{"`+indexName+`":`+key...), rows[i]...), "}\n"...)
	}
	return lines
}

// onlyObject returns the text of a file that may be an object of columns, or else "". Unlike a line
// of NDJSON, that object has no line ending.
func onlyObject(in io.ReaderAt, text *detect.Text, limit int64) (string, error) {
	unpacked, err := fileio.Decompress(in)
	if err != nil {
		return "", err
	}
	r := bufio.NewReader(io.LimitReader(text.Reader(unpacked), limit+1))
	if head, _ := r.Peek(r.Size()); !beginsWithColumn.Match(head) {
		return "", nil
	}
	switch line, err := r.ReadBytes('\n'); {
	case err != io.EOF:
		return "", err
	case int64(len(line)) > limit:
		return "", fmt.Errorf("the file is one JSON object of more than %d bytes: write an array of "+
			`rows instead, in pandas with orient="records"`, limit)
	case json.Valid(line):
		return string(line), nil
	}
	return "", nil
}

// isColumns reports whether a file is an object of columns.
func isColumns(in io.ReaderAt) bool {
	object, err := onlyObject(in, &detect.Text{}, maxColumnsJSON)
	return err != nil || columnsAsLines(object, nil) != nil
}
