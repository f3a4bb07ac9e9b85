package app

import (
	"strconv"
	"strings"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app/tx"
)

// The result of a group has the code 0 whatever becomes of its statements. Its log, which is not
// hashed, is groupPrefix followed by one of two letters for each statement.
const (
	groupPrefix                       = "group "
	statementApplied, statementFailed = 'c', 'a'
)

func groupLog(ops []tx.OpResult) string {
	log := []byte(groupPrefix)
	for i := range ops {
		if log = append(log, statementApplied); ops[i].Failure != nil {
			log[len(log)-1] = statementFailed
		}
	}
	return string(log)
}

// GroupOutcome reports whether a result is that of a group with a statement whose index is id minus
// the nonce, and whether that statement was applied.
func GroupOutcome(r *abci.ExecTxResult, id uint64) (applied, found bool) {
	letters, ok := strings.CutPrefix(r.Log, groupPrefix)
	if !ok || r.Code != 0 {
		return false, false
	}
	nonce, err := strconv.ParseUint(r.Info, 36, 64)
	if err != nil || id-nonce >= uint64(len(letters)) {
		return false, false
	}
	return letters[id-nonce] == statementApplied, true
}
