package queuetest

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Kafka is a cluster of one broker.
type Kafka struct {
	Address string // HOST:PORT
	Secure  string // address with TLS and SASL: user weir, password secret, or an unsigned JWT
	CA      string // path of the certificate for Secure
	dir     string
	classes string
	java    *java
}

// cluster is shared by all tests of a package, because a broker takes seconds to start.
var cluster *Kafka

// StartKafka returns the shared broker, starting it on first use. It runs until the test process
// exits.
func StartKafka(t testing.TB) *Kafka {
	t.Helper()
	if cluster != nil {
		return cluster
	}
	k := &Kafka{classes: classpath(t, "kafka")}
	var err error
	k.dir, err = os.MkdirTemp("", "kafka")
	must(t, err)
	port := ports(t)
	k.Address, k.Secure = loopback(port), loopback(port+2)
	k.CA = filepath.Join(k.dir, "secure.pem")
	writeFile(t, k.dir, "secure.pem", certificate(t))
	// The last settings let a killed broker restart quickly. A new instance is refused until the
	// session of the old one has expired.
	settings := fmt.Sprintf(`process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:%d
listeners=PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%[1]d,TLS://127.0.0.1:%[4]d
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,TLS:SASL_SSL
listener.name.tls.ssl.keystore.type=PEM
listener.name.tls.ssl.keystore.location=%[5]s
listener.name.tls.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512,OAUTHBEARER
listener.name.tls.plain.sasl.jaas.config=%[6]s.plain.PlainLoginModule required user_weir="secret";
listener.name.tls.scram-sha-512.sasl.jaas.config=%[6]s.scram.ScramLoginModule required;
listener.name.tls.oauthbearer.sasl.jaas.config=%[6]s.oauthbearer.OAuthBearerLoginModule required \
  unsecuredLoginStringClaim_sub="broker";
controller.listener.names=CONTROLLER
log.cleaner.backoff.ms=100
log.cleaner.dedupe.buffer.size=2097152
log.dirs=%[3]s
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
auto.create.topics.enable=false
transaction.abort.timed.out.transaction.cleanup.interval.ms=500
controller.quorum.election.timeout.ms=100
broker.heartbeat.interval.ms=200
broker.session.timeout.ms=2000
`, port+1, port, filepath.Join(k.dir, "data"), port+2, k.CA, "org.apache.kafka.common.security")
	writeFile(t, k.dir, "server.properties", settings)
	// Write the file that Kafka's storage tool would create, which saves a second of JVM startup.
	writeFile(t, k.dir, "data/meta.properties", fmt.Sprintf(
		"version=1\nnode.id=1\ncluster.id=%s\ndirectory.id=%s\n", uuid(), uuid()))
	k.Start(t)
	// Clusters of this release use transaction protocol version 2, but a broker that was not formatted
	// by the tool does not enable it.
	c := k.Client(t)
	ctx, cancel := context.WithTimeout(t.Context(), startTimeout)
	defer cancel()
	_, err = kadm.NewClient(c).UpdateFeatures(ctx, false, kadm.FeatureUpdate{
		Feature: "transaction.version", MaxVersionLevel: 2,
	})
	must(t, err)
	cluster = k
	return k
}

// certificate generates a key and a self-signed certificate for the loopback address, in PEM
// format.
func certificate(t testing.TB) string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	c := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "kafka"}, IsCA: true,
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, BasicConstraintsValid: true,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
	}
	signed, err := x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
	must(t, err)
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	must(t, err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret})) +
		string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed}))
}

// uuid returns a random 128-bit ID in Kafka's format. It avoids leading zeros, because some such
// IDs are reserved.
func uuid() string {
	id := make([]byte, 16)
	_, _ = rand.Read(id)
	id[0] |= 0x40
	return base64.RawURLEncoding.EncodeToString(id)
}

func writeFile(t testing.TB, dir, name, text string) {
	t.Helper()
	path := filepath.Join(dir, name)
	must(t, os.MkdirAll(filepath.Dir(path), 0o700))
	must(t, os.WriteFile(path, []byte(text), 0o600))
}

// Start restarts the broker after Kill.
func (k *Kafka) Start(t testing.TB) {
	t.Helper()
	k.java = run(t, k.dir, k.Address, "-Xmx400m", "-cp", k.classes,
		"kafka.Kafka", filepath.Join(k.dir, "server.properties"))
}

// Kill kills the broker with SIGKILL. Unlike a power failure, this preserves unsynced writes.
func (k *Kafka) Kill() {
	if k.java != nil {
		k.java.kill()
		k.java = nil
	}
}

// Client returns a client that is closed when the test ends.
func (k *Kafka) Client(t testing.TB, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	c, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(k.Address), kgo.MetadataMinAge(50 * time.Millisecond),
	}, opts...)...)
	must(t, err)
	t.Cleanup(c.Close)
	return c
}

// Topic creates a topic, and waits until the broker serves it.
func (k *Kafka) Topic(t testing.TB, name string, partitions int32, settings map[string]string) {
	t.Helper()
	values := map[string]*string{}
	for key, value := range settings {
		values[key] = &value
	}
	ctx, cancel := context.WithTimeout(t.Context(), startTimeout)
	defer cancel()
	admin := kadm.NewClient(k.Client(t))
	created, err := admin.CreateTopic(ctx, partitions, 1, values, name)
	must(t, err)
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		if m, err := admin.Metadata(ctx, name); err != nil || m.Topics[name].ID != created.ID {
			continue
		}
		if ends, err := admin.ListEndOffsets(ctx, name); err == nil && ends.Error() == nil {
			return
		}
	}
	t.Fatalf("the broker does not serve topic %s", name)
}
