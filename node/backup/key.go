package backup

import (
	"bytes"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"

	"filippo.io/age"
	"github.com/klauspost/compress/zstd"
)

// maxObjectBytes bounds an object, stored or decoded. The largest are parts, of snapshot.PartMax,
// and records, which take about five times the size of their manifest.
const maxObjectBytes = 256 << 20

// The options of both are constant and valid.
var (
	compressor = sync.OnceValue(func() *zstd.Encoder {
		e, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest),
			zstd.WithEncoderConcurrency(1))
		return e
	})
	decompressor = sync.OnceValue(func() *zstd.Decoder {
		d, _ := zstd.NewReader(nil, zstd.WithDecoderMaxMemory(maxObjectBytes))
		return d
	})
)

// key encrypts, authenticates and names the objects of a repository.
type key struct {
	identity *age.X25519Identity
	secret   []byte // for HMAC
}

// readKey reads a file with one age identity.
func readKey(path string) (*key, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the identity of the backups: %w", err)
	}
	// The parser's error is dropped because it may quote the secret.
	all, _ := age.ParseIdentities(bytes.NewReader(bytes.TrimPrefix(text, []byte("\ufeff"))))
	if len(all) == 1 {
		if id, ok := all[0].(*age.X25519Identity); ok {
			secret, err := hkdf.Key(sha256.New, []byte(id.String()), nil, "weir backup 1", sha256.Size)
			return &key{id, secret}, err
		}
	}
	return nil, fmt.Errorf(
		"%s must have exactly one X25519 age identity, as weir keys identity writes", path)
}

func (k *key) mac(purpose string, b []byte) []byte {
	h := hmac.New(sha256.New, k.secret)
	h.Write([]byte(purpose + "\x00"))
	h.Write(b)
	return h.Sum(nil)
}

// seal returns age(HMAC(name, z) || z), where z is b compressed. age alone would let anybody who
// knows the recipient forge an object, and anybody at all swap two.
func (k *key) seal(name string, b []byte) ([]byte, error) {
	var out bytes.Buffer
	w, err := age.Encrypt(&out, k.identity.Recipient())
	if err != nil {
		return nil, err
	}
	z := compressor().EncodeAll(b, nil)
	_, err = w.Write(append(k.mac("object "+name, z), z...))
	err = errors.Join(err, w.Close())
	return out.Bytes(), err
}

// open is the inverse of seal.
func (k *key) open(name string, sealed []byte) (b []byte, err error) {
	r, err := age.Decrypt(bytes.NewReader(sealed), k.identity)
	if err == nil {
		b, err = io.ReadAll(r)
	}
	if err != nil {
		return nil, errors.New("it cannot be decrypted")
	}
	if len(b) < sha256.Size || !hmac.Equal(b[:sha256.Size], k.mac("object "+name, b[sha256.Size:])) {
		return nil, errors.New("it was replaced by another object")
	}
	return decompressor().DecodeAll(b[sha256.Size:], nil)
}
