package decode

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	_ "crypto/sha512" // hashes of signatures
	"crypto/x509"
	"encoding/asn1"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"math/big"
	"strings"
)

// Key is the public key of a meter.
type Key struct {
	standard *ecdsa.PublicKey // set if the standard library supports the curve
	curve    *curve
	point    point
}

// ParseKey parses a public key in the form in which meters and key registries display it: DER,
// encoded in base64 or in hexadecimal with optional spaces.
func ParseKey(text string) (*Key, error) {
	der, err := decodeHexOrBase64(text)
	if err != nil {
		return nil, fmt.Errorf("the public key is neither hexadecimal nor base64: %.40q", text)
	}
	if key, err := x509.ParsePKIXPublicKey(der); err == nil {
		if k, ok := key.(*ecdsa.PublicKey); ok {
			return &Key{standard: k}, nil
		}
		return nil, fmt.Errorf("the public key is for %T, not for ECDSA", key)
	}
	var info struct {
		Algorithm struct{ Kind, Curve asn1.ObjectIdentifier }
		Key       asn1.BitString
	}
	if rest, err := asn1.Unmarshal(der, &info); err != nil || len(rest) > 0 {
		return nil, errors.New("the public key is not DER")
	}
	c := curves[info.Algorithm.Curve.String()]
	if c == nil {
		return nil, fmt.Errorf("the public key is on an unknown curve, %s", info.Algorithm.Curve)
	}
	raw, size := info.Key.Bytes, (c.p.BitLen()+7)/8
	if len(raw) != 1+2*size || raw[0] != 4 {
		return nil, errors.New("the public key is not an uncompressed point")
	}
	q := point{new(big.Int).SetBytes(raw[1 : 1+size]), new(big.Int).SetBytes(raw[1+size:])}
	if !c.contains(q) {
		return nil, fmt.Errorf("the public key is not a point of the curve %s", c.name)
	}
	return &Key{curve: c, point: q}, nil
}

// decodeHexOrBase64 decodes hexadecimal or base64 text, ignoring white space.
func decodeHexOrBase64(text string) ([]byte, error) {
	text = strings.Join(strings.Fields(text), "")
	if b, err := hex.DecodeString(text); err == nil {
		return b, nil
	}
	return base64.StdEncoding.DecodeString(text)
}

// errSignature reports that a record's signature is not valid for the key.
var errSignature = errors.New("the signature does not match: the record was altered, or another " +
	"meter signed it")

// Verify checks the record's signature against k.
func (r *Record) Verify(k *Key) error {
	hash := crypto.SHA256
	switch {
	case strings.HasSuffix(r.Sig.Algorithm, "SHA384"):
		hash = crypto.SHA384
	case strings.HasSuffix(r.Sig.Algorithm, "SHA512"):
		hash = crypto.SHA512
	case r.Sig.Algorithm != "" && !strings.HasSuffix(r.Sig.Algorithm, "SHA256"):
		return fmt.Errorf("the algorithm %q is unknown", r.Sig.Algorithm)
	}
	h := hash.New()
	h.Write([]byte(r.signed))
	x, y, err := r.Sig.numbers()
	if err != nil {
		return err
	}
	ok := false
	if k.standard != nil {
		ok = ecdsa.Verify(k.standard, h.Sum(nil), x, y)
	} else {
		ok = k.curve.verify(k.point, h.Sum(nil), x, y)
	}
	if !ok {
		return errSignature
	}
	return nil
}

// numbers parses the two integers of an ECDSA signature. Both are read as unsigned, because some
// meters omit the leading zero that DER requires when the high bit is set.
func (s *Signature) numbers() (r, t *big.Int, err error) {
	if s.Type != "" && s.Type != "application/x-der" {
		return nil, nil, fmt.Errorf("the signature has the unknown type %q", s.Type)
	}
	der, err := decodeHexOrBase64(s.Data)
	if s.Encoding == "base64" {
		der, err = base64.StdEncoding.DecodeString(s.Data)
	}
	var pair struct{ R, S asn1.RawValue }
	if err == nil {
		_, err = asn1.Unmarshal(der, &pair)
	}
	if err != nil || pair.R.Tag != asn1.TagInteger || pair.S.Tag != asn1.TagInteger {
		return nil, nil, errors.New("the signature is not DER")
	}
	return new(big.Int).SetBytes(pair.R.Bytes), new(big.Int).SetBytes(pair.S.Bytes), nil
}

// Sign signs a payload as a meter would, and returns the complete record.
func Sign(payload string, key *ecdsa.PrivateKey) (string, error) {
	if strings.Contains(payload, "|") || key.Curve != elliptic.P256() {
		return "", errors.New("the payload must not contain |, and the key must be on the curve P-256")
	}
	hash := sha256.Sum256([]byte(payload))
	der, err := ecdsa.SignASN1(rand.Reader, key, hash[:])
	if err != nil {
		return "", fmt.Errorf("sign a record: %w", err)
	}
	return fmt.Sprintf(`OCMF|%s|{"SA":"ECDSA-secp256r1-SHA256","SD":"%X"}`, payload, der), nil
}
