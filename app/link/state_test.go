package link

import (
	"testing"

	"weir/internal/fuzztest"
	"weir/ledger/comet"
)

// oneValue is a Getter that has the same value under each key.
type oneValue []byte

func (v oneValue) Get([]byte) []byte { return v }

// FuzzState decodes the records of a link. The first byte selects one by the kind of its key.
func FuzzState(f *testing.F) {
	server := Server{Owner: "alpha", Height: 9, Since: 2, Frozen: Forked}
	anchored := Server{Owner: "alpha", Anchor: &comet.Anchor{
		Header: comet.Header{ChainID: "a", Height: 9}, Next: comet.Set{{Power: 1}},
	}}
	link := Link{State: Paused, Detail: "suspended", Level: 2, Source: 7, Watermark: -1, Rows: 300}
	position := Position{Key: logPosition{3, 200}.encode(), Base: 8}
	origin := Origin{Rows: [][]byte{{1, 2}, {3}}}
	tagged := func(kind byte, b []byte) []byte { return append([]byte{kind}, b...) }

	// Optional fields that are present but zero are never written, so they must not decode.
	f.Add(tagged(linkKeys, append(link.Encode(), 0, 0)))
	f.Add(tagged(positionKeys, append(position.Encode(), make([]byte, 5*32+1)...)))
	fuzztest.Stored(f, func(b []byte) ([]byte, bool) {
		switch kind, b := b[0], b[1:]; kind {
		case serverKeys:
			return tagged(kind, LoadServer(oneValue(b), "a").Encode()), true
		case linkKeys:
			return tagged(kind, Load(oneValue(b), 1, "a").Encode()), true
		case positionKeys:
			p := LoadPosition(oneValue(b), "a")
			if at, ok := decodeLogPosition(p.Key); ok && len(p.Key) > 0 {
				p.Key = at.encode()
			}
			return tagged(kind, p.Encode()), true
		case originKeys:
			o := decodeOrigin(nil, b)
			return tagged(kind, o.Encode()), true
		}
		return nil, false
	}, tagged(serverKeys, server.Encode()), tagged(serverKeys, anchored.Encode()),
		tagged(linkKeys, link.Encode()), tagged(positionKeys, position.Encode()),
		tagged(originKeys, origin.Encode()))
}
