package nodetest

import (
	"crypto/ed25519"

	"weir/app/auth"
)

// Signs returns a genesis option that lets a key sign for the role weir, as any writer.
func Signs(key ed25519.PrivateKey) func(*auth.Genesis) {
	return func(g *auth.Genesis) {
		g.Roles[0].Keys = append(g.Roles[0].Keys, auth.RoleKey{
			Key: auth.Key(key.Public().(ed25519.PublicKey)), Writers: []string{auth.AnyWriter},
		})
	}
}
