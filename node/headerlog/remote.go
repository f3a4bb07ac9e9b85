package headerlog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"weir/client/witness"
)

const (
	witnessWait = 3 * time.Second // for one witness in one round
	maxResponse = 64 << 10        // bytes that are read of its response
)

// witnessClient follows no redirects: a witness is an outsider, and must not direct requests.
var witnessClient = &http.Client{
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

var errOtherHeaders = fmt.Errorf("it has cosigned other headers than this node's: %w",
	witness.ErrRewritten)

// remote is what the node knows of a witness.
type remote struct {
	size     int64        // of the last checkpoint that it has cosigned, for any node
	cosigned atomic.Int64 // when it last did so for this one, in Unix seconds
}

// cosign submits a signed checkpoint of the given size, and returns the witness's signature line.
func (r *remote) cosign(
	ctx context.Context, w witness.Witness, signed []byte, size int64, hashes tlog.HashReader,
) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, witnessWait)
	defer cancel()
	for range 3 { // other nodes publish the same log, so r.size may be out of date
		status, body, err := r.post(ctx, w.URL, signed, size, hashes)
		if err != nil {
			return "", err
		}
		switch status {
		case http.StatusOK:
			n, err := note.Open(slices.Concat(signed, body), note.VerifierList(w.Key))
			if err != nil || !bytes.HasPrefix(signed, []byte(n.Text+"\n")) {
				return "", errors.New("it does not answer with a cosignature by its key in the policy")
			}
			r.size = size
			r.cosigned.Store(time.Now().Unix())
			return fmt.Sprintf("— %s %s\n", n.Sigs[0].Name, n.Sigs[0].Base64), nil
		case http.StatusConflict:
			known, err := strconv.ParseUint(strings.TrimSpace(string(body)), 10, 62)
			// Without another size to report, the conflict is one of roots (c2sp.org/tlog-witness).
			if r.size == size && (err != nil || int64(known) == size) {
				return "", errOtherHeaders
			}
			if err != nil {
				return "", fmt.Errorf("it reports a conflict: %.100q", body)
			}
			if int64(known) > size {
				return "", errors.New("it has seen more headers than this node has: the node is behind, " +
					"or the history has been rewritten")
			}
			r.size = int64(known)
		case http.StatusUnprocessableEntity:
			return "", errOtherHeaders
		case http.StatusForbidden, http.StatusNotFound:
			return "", errors.New("it does not know this log or its key: send its operator the line " +
				"that weir witness init prints")
		default:
			return "", fmt.Errorf("it answers with status %d: %.100q", status, body)
		}
	}
	return "", errors.New("it keeps reporting a conflict")
}

// post sends an add-checkpoint request with the consistency proof from r.size.
func (r *remote) post(
	ctx context.Context, url string, signed []byte, size int64, hashes tlog.HashReader,
) (status int, body []byte, err error) {
	text := fmt.Appendf(nil, "old %d\n", r.size)
	if r.size > 0 {
		proof, err := tlog.ProveTree(size, r.size, hashes)
		if err != nil {
			return 0, nil, err
		}
		for _, h := range proof {
			text = fmt.Appendln(text, h)
		}
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost,
		strings.TrimRight(url, "/")+"/add-checkpoint", bytes.NewReader(fmt.Appendf(text, "\n%s", signed)))
	if err != nil {
		return 0, nil, err
	}
	response, err := witnessClient.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	body, err = io.ReadAll(io.LimitReader(response.Body, maxResponse))
	return response.StatusCode, body, err
}
