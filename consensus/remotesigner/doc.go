// Package remotesigner is the node's end of CometBFT's remote signer protocol (privval): the node
// listens, and a signer such as tmkms connects and answers its requests.
//
// CometBFT's own listener fails the node's start without a signer, blocks consensus while it waits
// for one, and on TCP authenticates neither end. This one fails a request at once if no signer is
// connected, identifies itself with the node key, and can require the signer's identity.
//
// It must never return a signature that it has not verified against the validator's public key.
package remotesigner
