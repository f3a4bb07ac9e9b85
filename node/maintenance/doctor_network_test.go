package maintenance

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/consensus"
)

func TestSlowClockIsReportedWithoutANewBlock(t *testing.T) {
	if checkBlockTime(clockMax) != nil || checkBlockTime(clockMax+1) == nil {
		t.Error("clockMax is not the limit")
	}
	c := networkChecker{now: &consensus.Inspection{Newest: time.Now().Add(24 * time.Hour)}}
	if _, err := c.clock(); !strings.Contains(fmt.Sprint(err), "behind the time of the newest block") {
		t.Errorf("got %v", err)
	}
}
