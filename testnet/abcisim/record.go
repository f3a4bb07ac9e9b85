package abcisim

import (
	"context"
	"flag"
	"fmt"
	"sync"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/testnet/recorded"
)

var recordTo = flag.String("record", "", "folder to which tests write their chains")

// chainsOf counts the chains that each test has recorded.
var chainsOf = struct {
	sync.Mutex
	test map[string]int
}{test: map[string]int{}}

// record saves the blocks of a simulation at the end of its test, if the -record flag is set.
func record(t *testing.T, s *sim) {
	if *recordTo == "" {
		return
	}
	chainsOf.Lock()
	defer chainsOf.Unlock()
	chainsOf.test[t.Name()]++
	name := fmt.Sprintf("%s.%d", t.Name(), chainsOf.test[t.Name()])
	s.saveChain = sync.OnceFunc(func() {
		c := recorded.Chain{Start: recorded.Start{Domain: s.world.domain, Init: s.genesis()}}
		if s.council != nil {
			c.Founders = s.council.founders
		}
		for i, b := range s.history {
			c.Blocks = append(c.Blocks, recorded.Block{
				Request: b.request(int64(i + 1)), Agreed: &abci.ResponseFinalizeBlock{AppHash: b.appHash},
			})
		}
		if err := c.Save(context.Background(), *recordTo, name); err != nil {
			t.Errorf("recording %s: %v", name, err)
		}
	})
	t.Cleanup(s.saveChain)
}
