package app

import (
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

// InGroup reports whether a result is that of a group with a statement at an index, and whether
// that statement was applied.
func InGroup(r *abci.ExecTxResult, index uint64) (applied, found bool) {
	letters, ok := strings.CutPrefix(r.Log, groupPrefix)
	if !ok || r.Code != 0 || index >= uint64(len(letters)) {
		return false, false
	}
	return letters[index] == statementApplied, true
}
