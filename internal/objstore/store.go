package objstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"strings"
)

// Store is a directory, or a prefix in a bucket. It is safe for concurrent use.
type Store interface {
	// URL returns the absolute location, without a trailing slash.
	URL() string
	// Get returns an object of at most limit bytes. A missing object is fs.ErrNotExist.
	Get(ctx context.Context, name string, limit int64) ([]byte, error)
	// Put creates or replaces an object.
	Put(ctx context.Context, name string, data []byte) error
	// Create is like Put, but fails with fs.ErrExist if the object exists. Some S3 services
	// lack this condition: they fail with errors.ErrUnsupported, or replace the object.
	Create(ctx context.Context, name string, data []byte) error
	// List returns the sorted names of the objects directly in dir, each beginning with dir. An
	// interrupted write can leave an object whose name is the intended one, extended to end in .tmp.
	List(ctx context.Context, dir string) ([]string, error)
	// Delete removes an object, if it exists.
	Delete(ctx context.Context, name string) error
}

// Errors that callers can distinguish.
var (
	ErrTooLarge    = errors.New("the object is too large")
	ErrUnavailable = errors.New("the storage is unavailable") // a later attempt may succeed
)

// IsS3 reports whether a location has the form s3://BUCKET/PREFIX.
func IsS3(location string) bool { return strings.HasPrefix(location, "s3://") }

// Open returns the store at a path or at s3://BUCKET/PREFIX. S3 is configured by the AWS_ variables
// of the environment. Open creates nothing and sends no request.
func Open(location string) (Store, error) {
	if IsS3(location) {
		return openS3(location, environment{os.Getenv, http.DefaultTransport})
	}
	path := strings.TrimPrefix(location, "file://")
	if path == "" || strings.Contains(path, "://") {
		return nil, errors.New("the location must be a directory or s3://BUCKET/PREFIX")
	}
	return openDirectory(path)
}

func checkName(name string) error {
	if !fs.ValidPath(name) || strings.Contains(name, `\`) {
		return fmt.Errorf("%q is not a valid name of an object", name)
	}
	return nil
}

// readAll reads at most limit bytes. size is their expected number, or -1.
func readAll(r io.Reader, name string, size, limit int64) ([]byte, error) {
	if size <= limit {
		b := bytes.NewBuffer(make([]byte, 0, size+1+bytes.MinRead))
		if n, err := b.ReadFrom(io.LimitReader(r, limit+1)); n <= limit {
			return b.Bytes(), err
		}
	}
	return nil, fmt.Errorf("%s: %w: the limit is %d bytes", name, ErrTooLarge, limit)
}
