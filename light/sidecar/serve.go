package sidecar

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
)

// version is the version of the protocol. python/src/weir/_sidecar.py has the same number.
const version = 1

// maxFrameBytes limits the header and the body of a request.
const maxFrameBytes = 1 << 30

// request is a frame from the parent.
type request struct {
	ID     uint64          `json:"id"`
	Op     string          `json:"op"`
	Handle uint64          `json:"handle"` // of a writer or a feed; the parent chooses it
	Args   json.RawMessage `json:"args"`
	body   []byte
}

// reply is the outcome of a request that has succeeded.
type reply struct {
	result any
	body   []byte
}

// fields is a JSON object.
type fields = map[string]any

// server is the state of a sidecar.
type server struct {
	ctx     context.Context // ends with the parent
	conn    atomic.Pointer[connection]
	running sync.Map // the context.CancelFunc of each request, by ID
	handles sync.Map // the open writers and feeds

	mu  sync.Mutex // serialises replies
	out *bufio.Writer
}

// Serve answers requests until in ends or ctx is cancelled. It abandons the requests that are still
// running then, since nobody waits for them.
func Serve(ctx context.Context, in io.Reader, out io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	s := &server{ctx: ctx, out: bufio.NewWriter(out)}
	ended := make(chan error, 1)
	go func() { ended <- s.receive(bufio.NewReader(in)) }()
	var err error
	select {
	case err = <-ended:
	case <-ctx.Done():
	}
	cancel()
	if c := s.conn.Load(); c != nil {
		c.close()
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil
	}
	return err
}

// receive starts each request as it arrives.
func (s *server) receive(in io.Reader) error {
	for {
		r, err := readRequest(in)
		if err != nil {
			return err
		}
		if r.Op == "cancel" {
			if cancel, ok := s.running.Load(r.ID); ok {
				cancel.(context.CancelFunc)()
			}
			continue
		}
		ctx, cancel := context.WithCancel(s.ctx)
		s.running.Store(r.ID, cancel)
		go func() {
			defer cancel()
			out, err := s.dispatch(ctx, r)
			s.running.Delete(r.ID)
			s.send(r.ID, out, err)
		}()
	}
}

func readRequest(in io.Reader) (*request, error) {
	var sizes [12]byte
	if _, err := io.ReadFull(in, sizes[:]); err != nil {
		return nil, err
	}
	header, body := binary.LittleEndian.Uint32(sizes[:]), binary.LittleEndian.Uint64(sizes[4:])
	if header > maxFrameBytes || body > maxFrameBytes {
		return nil, fmt.Errorf("a request exceeds the fixed limit of %d MiB", maxFrameBytes>>20)
	}
	frame := make([]byte, uint64(header)+body)
	if _, err := io.ReadFull(in, frame); err != nil {
		return nil, err
	}
	r := &request{body: frame[header:]}
	if json.Unmarshal(frame[:header], r) != nil {
		return nil, errors.New("a request is malformed") // the JSON error might quote a key
	}
	return r, nil
}

// send writes a reply. If that fails, the parent is gone and the input is about to end.
func (s *server) send(id uint64, out reply, failed error) {
	header := fields{"id": id, "result": out.result}
	if failed != nil {
		e := describe(failed)
		// The verifier's advice names the flag of the command.
		e.Message = strings.Replace(e.Message, "--max-memory of weir verify", "max_memory_mib", 1)
		header, out.body = fields{"id": id, "error": e}, nil
	}
	text, err := json.Marshal(header)
	if err != nil {
		panic(err) // results consist of types that always encode
	}
	sizes := binary.LittleEndian.AppendUint32(nil, uint32(len(text)))
	sizes = binary.LittleEndian.AppendUint64(sizes, uint64(len(out.body)))
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, part := range [][]byte{sizes, text, out.body} {
		_, _ = s.out.Write(part)
	}
	_ = s.out.Flush()
}

// call decodes the arguments of a request and passes them to its op.
func call[A any](
	ctx context.Context, r *request, op func(context.Context, A, []byte) (reply, error),
) (reply, error) {
	var args A
	if json.Unmarshal(r.Args, &args) != nil {
		return reply{}, fail("22023", "the arguments of %s are invalid", r.Op)
	}
	return op(ctx, args, r.body)
}

// dispatch runs a request.
func (s *server) dispatch(ctx context.Context, r *request) (reply, error) {
	switch r.Op {
	case "hello":
		return reply{result: fields{"version": version}}, nil
	case "public_key":
		return call(ctx, r, publicKey)
	case "check_key":
		return call(ctx, r, checkKey)
	case "verify":
		return call(ctx, r, verifyFile)
	case "verify_call":
		return call(ctx, r, verifyCall)
	case "model_versions":
		return call(ctx, r, modelVersions)
	case "convert_model":
		return call(ctx, r, convertModel)
	case "check_model":
		return call(ctx, r, checkModel)
	case "connect":
		return call(ctx, r, s.connect)
	case "export":
		e := &exportReader{}
		return s.open(ctx, r, e, func() (reply, error) { return call(ctx, r, e.open) })
	case "read":
		return s.use(ctx, r)
	}
	c := s.conn.Load()
	if c == nil {
		return reply{}, fail("08003", "there is no connection")
	}
	switch r.Op {
	case "query":
		return call(ctx, r, bounded(c, c.query))
	case "execute":
		return call(ctx, r, bounded(c, c.execute))
	case "prepare_call":
		return call(ctx, r, bounded(c, c.prepareCall))
	case "call":
		return call(ctx, r, bounded(c, c.callProcedure))
	case "prove":
		return call(ctx, r, bounded(c, c.prove))
	case "import_model":
		return call(ctx, r, c.importModel)
	case "writer":
		w := newWriter(c)
		return s.open(ctx, r, w, func() (reply, error) { return call(ctx, r, w.open) })
	case "subscribe":
		f := newFeed(c)
		return s.open(ctx, r, f, func() (reply, error) { return call(ctx, r, bounded(c, f.open)) })
	case "scan":
		h := &scanner{conn: c}
		return s.open(ctx, r, h, func() (reply, error) { return call(ctx, r, bounded(c, h.open)) })
	}
	return s.use(ctx, r)
}

// use passes a request to its handle.
func (s *server) use(ctx context.Context, r *request) (reply, error) {
	found, _ := s.handles.Load(r.Handle)
	h, ok := found.(handle)
	switch {
	case !ok:
		return reply{}, errClosed
	case r.Op == "close":
		s.handles.Delete(r.Handle)
		h.close()
		return reply{}, nil
	}
	return h.dispatch(ctx, r)
}

// handle is a writer, a feed or a reader of a relation or an export.
type handle interface {
	dispatch(ctx context.Context, r *request) (reply, error)
	close()
}

// open registers a handle if it opens and its request has not been cancelled.
func (s *server) open(
	ctx context.Context, r *request, h handle, open func() (reply, error),
) (reply, error) {
	s.handles.Store(r.Handle, h)
	stop := context.AfterFunc(ctx, h.close)
	out, err := open()
	if !stop() || err != nil {
		s.handles.Delete(r.Handle)
		h.close()
	}
	return out, err
}
