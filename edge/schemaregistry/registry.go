package schemaregistry

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math"
	"net/http"
	"strings"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/twmb/franz-go/pkg/sr"

	"weir/edge/record"
)

const (
	// maxSchemas is the number of parsed schemas that are cached.
	maxSchemas = 1000
	// maxReferences is the number of schemas to which one schema may refer, directly or not.
	maxReferences = 1000
	// unusableSchemaAge is how long the registry is not asked again for an unusable schema.
	unusableSchemaAge = 10 * time.Second
	requestTimeout    = 10 * time.Second
	// codeSchemaNotFound is the registry's error code for an unknown ID. Any other failure, including
	// the status 404 of a wrong URL, says nothing about the record.
	codeSchemaNotFound = 40403
)

// Config says how to reach a registry.
type Config struct {
	URLs           []string
	User, Password string      // for basic authentication, if User is set
	TLS            *tls.Config // nil for the system's certificates
}

// Registry looks up and caches schemas. It is safe for concurrent use.
type Registry struct {
	name    string
	client  *sr.Client
	schemas *lru.Cache[schemaID, *schema]
}

// schemaID identifies a schema by its number or by its GUID.
type schemaID struct {
	number int
	guid   string
}

func (id schemaID) String() string {
	if id.guid != "" {
		return id.guid
	}
	return fmt.Sprint(id.number)
}

// schema reads the values of one schema.
type schema struct {
	read    func(b []byte) (record.Value, error)
	expires time.Time // zero unless the schema is unusable
}

// SchemaError reports that no record with a schema ID can be read.
type SchemaError struct {
	ID string
	// Unknown is true if the registry has no such schema. The bytes may then only resemble an ID.
	Unknown bool
	cause   error
}

func (e *SchemaError) Error() string { return fmt.Sprintf("schema %s: %.300s", e.ID, e.cause) }

var (
	errUnknown  = errors.New("has no such schema")
	errUnusable = errors.New("the schema cannot be used")
)

// reference is a schema that another one imports under a name.
type reference struct{ name, text string }

// New returns a Registry. It makes no request.
func New(c Config) (*Registry, error) {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.TLSClientConfig = c.TLS
	opts := []sr.ClientOpt{
		sr.URLs(c.URLs...), sr.UserAgent("weir"),
		sr.HTTPClient(&http.Client{Transport: transport, Timeout: requestTimeout}),
	}
	if c.User != "" {
		opts = append(opts, sr.BasicAuth(c.User, c.Password))
	}
	client, err := sr.NewClient(opts...)
	if err != nil {
		return nil, err
	}
	r := &Registry{name: strings.Join(c.URLs, ","), client: client}
	r.schemas, err = lru.New[schemaID, *schema](maxSchemas)
	return r, err
}

// Read reads a key or a body. header is the content of the record's header with the schema ID, if
// the serializer has put it there. Read returns nil if the bytes have no schema ID. An error other
// than a *SchemaError means that the registry has failed, and that the record must be read again.
func (r *Registry) Read(ctx context.Context, b, header []byte) (*record.Value, error) {
	var id schemaID
	var err error
	switch wire := new(sr.ConfluentHeader); {
	case b == nil:
		return nil, nil
	case header != nil:
		var indexes []byte
		if id.number, id.guid, indexes, err = wire.DecodeIDOrGUID(header); err != nil {
			return invalid("the header with the schema ID is malformed"), nil
		}
		b = append(indexes[:len(indexes):len(indexes)], b...)
	default:
		if id.number, b, err = wire.DecodeID(b); err != nil {
			return nil, nil
		}
	}
	// IDs are positive Java integers. For any other, a registry answers as it does for a wrong URL.
	if id.guid == "" && (id.number <= 0 || int64(id.number) > math.MaxInt32) {
		return nil, &SchemaError{id.String(), true, r.unknown()}
	}
	s, ok := r.schemas.Get(id)
	if !ok || !s.expires.IsZero() && time.Now().After(s.expires) {
		if s, err = r.load(ctx, id); err != nil {
			return nil, r.explain(id, err)
		}
		r.schemas.Add(id, s)
	}
	v, err := s.read(b)
	if unknown := errors.Is(err, errUnknown); unknown || errors.Is(err, errUnusable) {
		return nil, &SchemaError{id.String(), unknown, err}
	}
	if err != nil {
		return invalid("schema %v: %.300s", id, err), nil
	}
	return &v, nil
}

func invalid(format string, args ...any) *record.Value {
	return &record.Value{Kind: record.Invalid, Text: fmt.Sprintf(format, args...)}
}

func (r *Registry) unknown() error { return fmt.Errorf("the registry %s %w", r.name, errUnknown) }

// unusable returns a schema that reads no value.
func unusable(cause error) *schema {
	return &schema{
		read:    func([]byte) (record.Value, error) { return record.Value{}, cause },
		expires: time.Now().Add(unusableSchemaAge),
	}
}

// load fetches and parses a schema with its references.
func (r *Registry) load(ctx context.Context, id schemaID) (_ *schema, err error) {
	var root sr.SubjectSchema
	if id.guid != "" {
		root, err = r.client.SchemaByGUID(ctx, id.guid)
	} else {
		root.Schema, err = r.client.SchemaByID(ctx, id.number)
	}
	if e, ok := errors.AsType[*sr.ResponseError](err); ok && e.ErrorCode == codeSchemaNotFound {
		return unusable(r.unknown()), nil
	}
	if err != nil {
		return nil, err
	}
	text := root.Schema.Schema
	switch {
	case text == "":
		return nil, errors.New("its response contains no schema")
	case root.Type == sr.TypeJSON:
		return &schema{read: func(b []byte) (record.Value, error) {
			return record.Value{Kind: record.JSON, Text: string(b)}, nil
		}}, nil
	}
	seen := map[sr.SchemaReference]bool{}
	refs, err := r.references(sr.WithParams(ctx, sr.ShowDeleted), root.References, seen)
	if err != nil {
		return nil, err
	}
	s := new(schema)
	switch {
	case len(seen) > maxReferences:
		err = fmt.Errorf("it has more than %d references", maxReferences)
	case root.Type == sr.TypeProtobuf:
		s.read, err = protobufReader(text, refs)
	default:
		s.read, err = avroReader(text, refs)
	}
	if err != nil {
		return unusable(fmt.Errorf("%w: %w", errUnusable, err)), nil
	}
	return s, nil
}

// references fetches schemas, and returns each after those to which it refers.
func (r *Registry) references(
	ctx context.Context, refs []sr.SchemaReference, seen map[sr.SchemaReference]bool,
) (all []reference, err error) {
	for _, ref := range refs {
		if seen[ref] {
			continue
		}
		if seen[ref] = true; len(seen) > maxReferences {
			break
		}
		s, err := r.client.SchemaByVersion(ctx, ref.Subject, ref.Version)
		if err != nil {
			return nil, fmt.Errorf("version %d of subject %q: %w", ref.Version, ref.Subject, err)
		}
		inner, err := r.references(ctx, s.References, seen)
		if err != nil {
			return nil, err
		}
		all = append(append(all, inner...), reference{ref.Name, s.Schema.Schema})
	}
	return all, nil
}

// explain adds advice to a failure of the registry.
func (r *Registry) explain(id schemaID, err error) error {
	advice := ""
	if e, ok := errors.AsType[*sr.ResponseError](err); ok {
		err = fmt.Errorf("status %d: %.200q", e.StatusCode, err)
		switch e.StatusCode {
		case http.StatusUnauthorized, http.StatusForbidden:
			advice = "; check the options registry-user and registry-password-file"
		case http.StatusNotFound:
			advice = "; check the option registry"
		}
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		advice = "; name its certificate authority with the option registry-ca"
	}
	return fmt.Errorf("cannot get schema %v from the registry %s: %w%s", id, r.name, err, advice)
}
