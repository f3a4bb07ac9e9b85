package sql

import (
	"errors"
	"testing"

	"weir/internal/invariant"
)

// TestBinderPanicRejectsStatement checks that a failed assertion during binding only rejects the
// statement, while a storage fault still propagates.
func TestBinderPanicRejectsStatement(t *testing.T) {
	bind := func(broken any) (err error) {
		defer guard(&err)
		panic(broken)
	}
	for _, broken := range []any{
		invariant.Violation{Reason: "a column has no type"}, errors.New("anything"),
	} {
		var refused *Error
		if err := bind(broken); !errors.As(err, &refused) || refused.SQLState != "XX000" {
			t.Errorf("%v gives %v", broken, err)
		}
	}
	func() {
		defer func() {
			if _, ok := recover().(invariant.Fault); !ok {
				t.Error("a fault of the disk passes for one of the statement")
			}
		}()
		_ = bind(invariant.Fault{Err: errors.New("disk")})
	}()
}
