package decode

import "math/big"

// curve is the elliptic curve y² = x³ + ax + b modulo p, with a generator g of order n. It exists
// because meters use curves that the standard library lacks. The arithmetic is not constant-time,
// which is safe because it only verifies signatures and handles no secrets.
type curve struct {
	name               string
	p, a, b, n, gx, gy *big.Int
}

// curves maps the object identifier in a public key to its curve. The parameters are taken from
// OpenSSL 3.
var curves = map[string]*curve{
	"1.3.132.0.31": newCurve("secp192k1",
		"fffffffffffffffffffffffffffffffffffffffeffffee37",
		"0",
		"3",
		"fffffffffffffffffffffffe26f2fc170f69466a74defd8d",
		"db4ff10ec057e9ae26b07d0280b7f4341da5d1b1eae06c7d",
		"9b2f2f6d9c5628a7844163d015be86344082aa88d95e2f9d",
	),
	"1.2.840.10045.3.1.1": newCurve("secp192r1",
		"fffffffffffffffffffffffffffffffeffffffffffffffff",
		"fffffffffffffffffffffffffffffffefffffffffffffffc",
		"64210519e59c80e70fa7e9ab72243049feb8deecc146b9b1",
		"ffffffffffffffffffffffff99def836146bc9b1b4d22831",
		"188da80eb03090f67cbf20eb43a18800f4ff0afd82ff1012",
		"07192b95ffc8da78631011ed6b24cdd573f977a11e794811",
	),
	"1.3.132.0.10": newCurve("secp256k1",
		"fffffffffffffffffffffffffffffffffffffffffffffffffffffffefffffc2f",
		"0",
		"7",
		"fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141",
		"79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798",
		"483ada7726a3c4655da4fbfc0e1108a8fd17b448a68554199c47d08ffb10d4b8",
	),
	"1.3.36.3.3.2.8.1.1.7": newCurve("brainpoolP256r1",
		"a9fb57dba1eea9bc3e660a909d838d726e3bf623d52620282013481d1f6e5377",
		"7d5a0975fc2c3057eef67530417affe7fb8055c126dc5c6ce94a4b44f330b5d9",
		"26dc5c6ce94a4b44f330b5d9bbd77cbf958416295cf7e1ce6bccdc18ff8c07b6",
		"a9fb57dba1eea9bc3e660a909d838d718c397aa3b561a6f7901e0e82974856a7",
		"8bd2aeb9cb7e57cb2c4b482ffc81b7afb9de27e1e3bd23c23a4453bd9ace3262",
		"547ef835c3dac4fd97f8461a14611dc9c27745132ded8e545c1d54c72f046997",
	),
	"1.3.36.3.3.2.8.1.1.11": newCurve("brainpoolP384r1",
		"8cb91e82a3386d280f5d6f7e50e641df152f7109ed5456b412b1da197fb71123"+
			"acd3a729901d1a71874700133107ec53",
		"7bc382c63d8c150c3c72080ace05afa0c2bea28e4fb22787139165efba91f90f"+
			"8aa5814a503ad4eb04a8c7dd22ce2826",
		"4a8c7dd22ce28268b39b55416f0447c2fb77de107dcd2a62e880ea53eeb62d57"+
			"cb4390295dbc9943ab78696fa504c11",
		"8cb91e82a3386d280f5d6f7e50e641df152f7109ed5456b31f166e6cac0425a7"+
			"cf3ab6af6b7fc3103b883202e9046565",
		"1d1c64f068cf45ffa2a63a81b7c13f6b8847a3e77ef14fe3db7fcafe0cbd10e8"+
			"e826e03436d646aaef87b2e247d4af1e",
		"8abe1d7520f9c2a45cb1eb8e95cfd55262b70b29feec5864e19c054ff9912928"+
			"0e4646217791811142820341263c5315",
	),
	"1.3.36.3.3.2.8.1.1.13": newCurve("brainpoolP512r1",
		"aadd9db8dbe9c48b3fd4e6ae33c9fc07cb308db3b3c9d20ed6639cca70330871"+
			"7d4d9b009bc66842aecda12ae6a380e62881ff2f2d82c68528aa6056583a48f3",
		"7830a3318b603b89e2327145ac234cc594cbdd8d3df91610a83441caea9863bc"+
			"2ded5d5aa8253aa10a2ef1c98b9ac8b57f1117a72bf2c7b9e7c1ac4d77fc94ca",
		"3df91610a83441caea9863bc2ded5d5aa8253aa10a2ef1c98b9ac8b57f1117a7"+
			"2bf2c7b9e7c1ac4d77fc94cadc083e67984050b75ebae5dd2809bd638016f723",
		"aadd9db8dbe9c48b3fd4e6ae33c9fc07cb308db3b3c9d20ed6639cca70330870"+
			"553e5c414ca92619418661197fac10471db1d381085ddaddb58796829ca90069",
		"81aee4bdd82ed9645a21322e9c4c6a9385ed9f70b5d916c1b43b62eef4d0098e"+
			"ff3b1f78e2d0d48d50d1687b93b97d5f7c6d5047406a5e688b352209bcb9f822",
		"7dde385d566332ecc0eabfa9cf7822fdf209f70024a57b1aa000c55b881f8111"+
			"b2dcde494a5f485e5bca4bd88a2763aed1ca2b2fa8f0540678cd1e0f3ad80892",
	),
}

func newCurve(name string, numbers ...string) *curve {
	var n [6]*big.Int
	for i := range n {
		n[i], _ = new(big.Int).SetString(numbers[i], 16)
	}
	return &curve{name: name, p: n[0], a: n[1], b: n[2], n: n[3], gx: n[4], gy: n[5]}
}

// point is a curve point in affine coordinates. x is nil for the point at infinity.
type point struct{ x, y *big.Int }

// contains reports whether q is on the curve.
func (c *curve) contains(q point) bool {
	if q.x.Cmp(c.p) >= 0 || q.y.Cmp(c.p) >= 0 {
		return false
	}
	right := new(big.Int).Mul(q.x, q.x)
	right.Mul(right.Add(right, c.a), q.x)
	right.Mod(right.Add(right, c.b), c.p)
	left := new(big.Int).Mul(q.y, q.y)
	return left.Mod(left, c.p).Cmp(right) == 0
}

// add returns the sum of two points.
func (c *curve) add(q, r point) point {
	if q.x == nil {
		return r
	}
	if r.x == nil {
		return q
	}
	numerator, denominator := new(big.Int), new(big.Int)
	if q.x.Cmp(r.x) == 0 {
		if denominator.Add(q.y, r.y).Mod(denominator, c.p).Sign() == 0 {
			return point{}
		}
		numerator.Mul(q.x, q.x)
		numerator.Add(numerator.Mul(numerator, big.NewInt(3)), c.a)
	} else {
		numerator.Sub(r.y, q.y)
		denominator.Sub(r.x, q.x).Mod(denominator, c.p)
	}
	slope := numerator.Mul(numerator, denominator.ModInverse(denominator, c.p))
	slope.Mod(slope, c.p)
	x := new(big.Int).Mul(slope, slope)
	x.Mod(x.Sub(x.Sub(x, q.x), r.x), c.p)
	y := new(big.Int).Sub(q.x, x)
	y.Mod(y.Sub(y.Mul(y, slope), q.y), c.p)
	return point{x, y}
}

// verify checks an ECDSA signature (FIPS 186-5, 6.4.2).
func (c *curve) verify(q point, hash []byte, r, s *big.Int) bool {
	if r.Sign() <= 0 || s.Sign() <= 0 || r.Cmp(c.n) >= 0 || s.Cmp(c.n) >= 0 {
		return false
	}
	e := new(big.Int).SetBytes(hash)
	if extra := 8*len(hash) - c.n.BitLen(); extra > 0 {
		e.Rsh(e, uint(extra))
	}
	w := new(big.Int).ModInverse(s, c.n)
	u1, u2 := e.Mul(e, w), w.Mul(r, w)
	u1.Mod(u1, c.n)
	u2.Mod(u2, c.n)
	g := point{c.gx, c.gy}
	both, sum := c.add(g, q), point{}
	for i := c.n.BitLen() - 1; i >= 0; i-- {
		sum = c.add(sum, sum)
		switch {
		case u1.Bit(i) == 1 && u2.Bit(i) == 1:
			sum = c.add(sum, both)
		case u1.Bit(i) == 1:
			sum = c.add(sum, g)
		case u2.Bit(i) == 1:
			sum = c.add(sum, q)
		}
	}
	return sum.x != nil && sum.x.Mod(sum.x, c.n).Cmp(r) == 0
}
