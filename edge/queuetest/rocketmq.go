package queuetest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// RocketMQ is a name server with one broker, which is named "a".
type RocketMQ struct {
	Address string // address of the name server
	Broker  string // address of the broker
	dir     string
	classes string
	server  *java // referenced so that its pipe is not closed by a finaliser
	broker  *java
}

var rocketmq *RocketMQ

// StartRocketMQ returns the shared name server and broker, starting them on first use. They run
// until the test process exits.
func StartRocketMQ(t testing.TB) *RocketMQ {
	t.Helper()
	if rocketmq != nil {
		return rocketmq
	}
	r := &RocketMQ{classes: classpath(t, "rocketmq")}
	var err error
	r.dir, err = os.MkdirTemp("", "rocketmq")
	must(t, err)
	port := ports(t)
	r.Address, r.Broker = loopback(port), loopback(port+3)
	for name, text := range map[string]string{
		"server/settings": fmt.Sprintf("listenPort=%d\n", port),
		// A broker also listens two ports below listenPort.
		"broker/settings": fmt.Sprintf(`brokerClusterName=test
brokerName=a
brokerId=0
brokerIP1=127.0.0.1
listenPort=%d
haListenPort=%d
namesrvAddr=%s
autoCreateTopicEnable=false
mappedFileSizeCommitLog=16777216
mappedFileSizeConsumeQueue=600000
timerWheelEnable=false
`, port+3, port+2, r.Address),
	} {
		writeFile(t, r.dir, name, text)
	}
	r.server = r.run(t, "server", r.Address, "org.apache.rocketmq.namesrv.NamesrvStartup")
	r.Start(t)
	rocketmq = r
	return r
}

// run starts the name server or the broker, and waits until it logs a successful start. An open
// port is not enough, because a broker listens before it registers its topics with the name server.
func (r *RocketMQ) run(t testing.TB, part, address, main string) *java {
	t.Helper()
	dir := filepath.Join(r.dir, part)
	started := func() int {
		text, _ := os.ReadFile(filepath.Join(dir, "log"))
		return bytes.Count(text, []byte("boot success"))
	}
	before := started()
	// With TLS enabled, startup would spend seconds obtaining a key.
	j := run(t, dir, address, "-Xmx400m", "-Duser.home="+dir, "-Drocketmq.home.dir="+dir,
		"-Dtls.server.mode=disabled", "-cp", r.classes, main, "-c", filepath.Join(dir, "settings"))
	for end := time.Now().Add(startTimeout); started() == before; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s does not start", main)
		}
	}
	return j
}

// Start restarts the broker after Kill.
func (r *RocketMQ) Start(t testing.TB) {
	t.Helper()
	r.broker = r.run(t, "broker", r.Broker, "org.apache.rocketmq.broker.BrokerStartup")
}

// Kill kills the broker with SIGKILL. Unlike a power failure, this preserves unsynced writes.
func (r *RocketMQ) Kill() {
	if r.broker != nil {
		r.broker.kill()
		r.broker = nil
	}
}
