package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"time"
)

type kubelet struct {
	api, dir, weir string
	workers        map[string]*worker // by UID; never removed, so that each pod gets a new address
	hosts          string
}

func main() {
	if len(os.Args) != 4 || os.Getenv("WEIR_SANDBOX") == "" {
		log.Fatal("this program is only for the drill: run scripts/drills")
	}
	k := &kubelet{api: os.Args[1], dir: os.Args[2], weir: os.Args[3], workers: map[string]*worker{}}
	for range time.Tick(500 * time.Millisecond) {
		if err := k.sync(); err != nil {
			log.Print(err)
		}
	}
}

func (k *kubelet) sync() error {
	var pods struct{ Items []*pod }
	if err := errors.Join(k.call("GET", "/api/v1/pods", nil, &pods), k.syncHosts()); err != nil {
		return err
	}
	var live []*worker
	for _, p := range pods.Items {
		if p.Spec.NodeName == "" {
			continue
		}
		w := k.workers[p.Metadata.UID]
		if w == nil {
			n := len(k.workers) + 2
			ctx, stop := context.WithCancel(context.Background())
			w = &worker{
				kubelet: k, pod: p, stop: stop, id: fmt.Sprint("pod", n), ip: fmt.Sprint("10.244.0.", n),
			}
			if k.workers[p.Metadata.UID] = w; w.connect() != nil {
				log.Fatal("cannot create a pod's network")
			}
			go w.run(ctx)
		}
		if p.Metadata.DeletionTimestamp != "" {
			w.stop()
		} else {
			live = append(live, w)
		}
	}
	return k.syncPolicies(live)
}

func shell(format string, args ...any) error {
	cmd := exec.Command("sh", "-ec", fmt.Sprintf(format, args...))
	cmd.Stderr = os.Stderr
	return cmd.Run()
}
