package export

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"

	"weir/internal/objstore"
	"weir/node/nodetest"
	"weir/protocol"
)

// startS3 runs SeaweedFS on loopback, and points the environment at it.
func startS3(t *testing.T) {
	const weed = "/opt/weir-programs/seaweedfs/bin/weed"
	if _, err := os.Stat(weed); err != nil {
		t.Skip("SeaweedFS is missing: run scripts/peers")
	}
	dir, http, grpc := t.TempDir(), nodetest.ReservePorts(t), nodetest.ReservePorts(t)
	for name, text := range map[string]string{
		"AWS_ENDPOINT_URL_S3": fmt.Sprint("http://127.0.0.1:", http), "AWS_REGION": "us-east-1",
		"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test-secret", "AWS_SESSION_TOKEN": "",
		"AWS_EC2_METADATA_DISABLED": "true",
	} {
		t.Setenv(name, text)
	}
	cmd := exec.CommandContext(t.Context(), weed, "-logtostderr", "server", "-s3", "-dir=.",
		"-ip=127.0.0.1", "-master.telemetry=false", "-master.peers=none", "-s3.port.iceberg=0",
		"-master.volumeSizeLimitMB=16", "-volume.max=32", "-volume.minFreeSpace=0",
		"-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock")
	for i, service := range []string{"s3", "master", "volume", "filer"} {
		cmd.Args = append(cmd.Args, fmt.Sprintf("-%s.port=%d", service, http+i),
			fmt.Sprintf("-%s.port.grpc=%d", service, grpc+i))
		socket := fmt.Sprintf("/tmp/seaweedfs-%s-grpc-%d.sock", service, grpc+i) // no flag moves it
		t.Cleanup(func() { _ = os.Remove(socket) })
	}
	log := must(os.Create(filepath.Join(dir, "log")))
	defer log.Close()
	cmd.Dir, cmd.Stderr = dir, log
	check(cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	// SeaweedFS creates the bucket with its first object.
	bucket, deadline := must(objstore.Open("s3://lake")), time.Now().Add(2*time.Minute)
	for ; ; time.Sleep(100 * time.Millisecond) {
		if err := bucket.Put(t.Context(), "ready", []byte("1")); err == nil {
			return
		} else if time.Now().After(deadline) {
			t.Fatalf("%v\n%s", err, must(os.ReadFile(log.Name())))
		}
	}
}

// lockedBucket creates a bucket that retains every object for a day.
func lockedBucket(t *testing.T, name string) {
	client := s3.New(s3.Options{
		BaseEndpoint: new(os.Getenv("AWS_ENDPOINT_URL_S3")), Region: "us-east-1", UsePathStyle: true,
		Credentials: credentials.NewStaticCredentialsProvider("test", "test-secret", ""),
	})
	must(client.CreateBucket(t.Context(),
		&s3.CreateBucketInput{Bucket: &name, ObjectLockEnabledForBucket: new(true)}))
	must(client.PutObjectLockConfiguration(t.Context(), &s3.PutObjectLockConfigurationInput{
		Bucket: &name, ObjectLockConfiguration: &types.ObjectLockConfiguration{
			ObjectLockEnabled: types.ObjectLockEnabledEnabled,
			Rule: &types.ObjectLockRule{DefaultRetention: &types.DefaultRetention{
				Mode: types.ObjectLockRetentionModeCompliance, Days: new(int32(1)),
			}},
		},
	}))
}

func testStore(t *testing.T, s objstore.Store) {
	ctx, name := t.Context(), "d/a b+é=%41"
	is := func(err, want error) {
		t.Helper()
		if !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	check(s.Create(ctx, name, []byte("one")))
	check(s.Put(ctx, name, []byte("two")))
	is(s.Create(ctx, name, []byte("six")), fs.ErrExist)
	check(s.Put(ctx, "d/deeper/b", nil))
	if b, names := must(s.Get(ctx, name, 3)), must(s.List(ctx, "d")); string(b) != "two" ||
		!slices.Equal(names, []string{name}) {
		t.Errorf("%q, %q", b, names)
	}
	_, err := s.Get(ctx, name, 2)
	is(err, objstore.ErrTooLarge)
	check(errors.Join(s.Delete(ctx, name), s.Delete(ctx, name)))
	_, err = s.Get(ctx, name, 3)
	is(err, fs.ErrNotExist)
	wantError(t, s.Put(ctx, "../a", nil), "not a valid name")
}

func TestDirectory(t *testing.T) { testStore(t, must(objstore.Open(t.TempDir()+"/new"))) }

func TestS3(t *testing.T) {
	startS3(t)
	testStore(t, must(objstore.Open("s3://lake/some objects/")))
	lockedBucket(t, "locked")
	testStore(t, must(objstore.Open("s3://locked/p")))
	n := start(t, protocol.Newest)
	e := n.exporter(n.sample("table"))
	e.Store, e.Snapshots = must(objstore.Open("s3://lake/db/t")), 1
	n.sync(e)
	n.sql("DELETE FROM a_table WHERE id > 1")
	n.sync(e)
	if files := must(e.Store.List(t.Context(), "data")); len(files) != 1 {
		t.Errorf("files: %q", files)
	}
	t.Setenv("AWS_SECRET_ACCESS_KEY", "wrong")
	e.Store = must(objstore.Open("s3://lake/db/t"))
	n.refuses(e, "check AWS_ACCESS_KEY_ID")
}
