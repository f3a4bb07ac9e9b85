package session

import (
	"fmt"
	"strings"

	"weir/node/pgwire/format"
	"weir/stream/fn/texts"
	"weir/stream/value"
)

// clientEncoding is the setting by which node/pgwire converts text.
const clientEncoding = "client_encoding"

// encodingName validates a value of clientEncoding, and returns it as SHOW displays it.
func encodingName(name string) (string, error) {
	switch c, ok := format.FindCharset(name); {
	case !ok || name == "":
		return "", format.UnknownCharset(name,
			fmt.Sprintf("invalid value for parameter %q: %q", clientEncoding, name))
	case c != nil:
		return c.Name(), nil
	case strings.Contains(strings.ToLower(name), "ascii"): // means no conversion
		return "SQL_ASCII", nil
	}
	return "UTF8", nil
}

// convert_from and convert_to in ad hoc queries have the same encodings as COPY.
func init() { texts.RegisterEncodings(convertText) }

func convertText(text, encoding string, decode bool) (string, *value.Error) {
	c, ok := format.FindCharset(encoding)
	if !ok || encoding == "" {
		return "", value.Errorf(value.StateBadParameter, "invalid or unsupported encoding name %q",
			encoding)
	}
	if !decode {
		out, err := c.Encode(nil, []byte(text))
		return string(out), err
	}
	out, _, err := c.Decode([]byte(text), true)
	if err != nil {
		return "", err
	}
	return string(out), value.CheckText(string(out))
}
