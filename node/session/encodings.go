package session

import (
	"weir/node/pgwire/format"
	"weir/stream/fn/texts"
	"weir/stream/value"
)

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
