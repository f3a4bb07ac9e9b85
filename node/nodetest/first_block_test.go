package nodetest

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

func TestSoleValidatorAcceptsItsFirstClient(t *testing.T) {
	n := prepare(t)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- n.serve(ctx) }()
	defer func() { cancel(); <-ended }()
	for len(ended) == 0 {
		if c, err := net.Dial("tcp", n.PG); err == nil {
			_ = c.Close()
			break
		}
		time.Sleep(time.Millisecond)
	}
	c, err := pgx.Connect(ctx, n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	_ = c.Close(ctx)
}
