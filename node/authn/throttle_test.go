package authn

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestThrottle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		th := newThrottle()
		try := func(client, role string, correct, throttled bool) {
			t.Helper()
			if err := th.password(client, role, correct); (err != nil) != throttled {
				t.Fatalf("%s as %s: %v", client, role, err)
			}
		}
		const here, sameNetwork, elsewhere = "[2001:db8::1]:1", "[2001:db8::2]:2", "192.0.2.1:1"
		for range MaxFailuresPerRole {
			try(here, "ada", true, false)
			try(here, "ada", false, false)
		}
		try(sameNetwork, "ada", true, true)
		try(elsewhere, "ada", true, false)
		try(here, "bob", true, false)
		for i := range MaxFailuresPerAddress - MaxFailuresPerRole {
			try(here, fmt.Sprint(i), false, false)
		}
		try(here, "eve", true, true)
		try(here, "bob", true, false)
		for i := range MaxFailuresPerAddress + 1 {
			if err := th.invalidToken(here); (err != nil) != (i == MaxFailuresPerAddress) {
				t.Fatal(i, err)
			}
		}
		time.Sleep(time.Minute)
		try(here, "ada", true, false)
		for i := range MaxTracked + 1 {
			_ = th.invalidToken(fmt.Sprint(i))
		}
		if th.windows.Len() != MaxTracked {
			t.Error(th.windows.Len())
		}
	})
}
