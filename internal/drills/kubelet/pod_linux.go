package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"
)

// worker runs one pod, which has a single container beside its init containers.
type worker struct {
	*kubelet
	*pod
	id, ip, rules string
	stop          func()
	volumes       map[string]string
}

func (w *worker) run(ctx context.Context) {
	retry := func(step func() error) {
		for ctx.Err() == nil {
			err := step()
			if err == nil || ctx.Err() != nil {
				return
			}
			log.Printf("restarting %s: %v", w.Metadata.Name, err)
			sleep(ctx, 3)
		}
	}
	w.volumes = map[string]string{}
	w.report("Pending", "False")
	for _, v := range w.Spec.Volumes {
		retry(func() (err error) { w.volumes[v.Name], err = w.prepare(v); return err })
	}
	for _, c := range w.Spec.InitContainers {
		retry(func() error { return w.runContainer(ctx, c) })
	}
	retry(func() error {
		w.report("Running", "False")
		defer w.report("Running", "False")
		return fmt.Errorf("exited: %v", w.runContainer(ctx, w.Spec.Containers[0]))
	})
	log.Println("deleted", w.Metadata.Name, shell("ip link del %s; ip netns del %[1]s", w.id),
		w.call("DELETE", w.path("pods", w.Metadata.Name), object{"gracePeriodSeconds": 0}, nil))
}

func (w *worker) report(phase, ready string) {
	err := w.call("PATCH", w.path("pods", w.Metadata.Name)+"/status", object{"status": object{
		"phase": phase, "podIP": w.ip, "podIPs": []object{{"ip": w.ip}},
		"conditions": []object{{"type": "Ready", "status": ready, "lastTransitionTime": time.Now()}},
	}}, nil)
	log.Println(w.Metadata.Name, phase, "ready:", ready, err)
}

// entrypoint returns a script that builds a read-only root and runs weir in it.
func (w *worker) entrypoint(c container) string {
	script := fmt.Sprintf(`mkdir -p %[1]s; mount --bind %[1]s %[1]s; cd %[1]s
		bind() {
			if [ -d $1 ]; then mkdir -p .$2; else mkdir -p $(dirname .$2); touch .$2; fi
			mount --bind $1 .$2
		}
		bind %s /usr/bin/weir; bind %s/hosts /etc/hosts; bind /dev/null /dev/null
		mkdir -p proc; mount -t proc proc proc
		`, filepath.Join(w.dir, w.id, c.Name), w.weir, w.dir)
	for _, m := range c.VolumeMounts {
		script += fmt.Sprintf("bind %s %s\n", filepath.Join(w.volumes[m.Name], m.SubPath), m.MountPath)
	}
	user := w.Spec.SecurityContext
	return script + fmt.Sprintf(`mount -o remount,bind,ro "$PWD"
		exec unshare --root=. --wd="$HOME" -S %d -G %d weir "$@"`, user.RunAsUser, user.RunAsGroup)
}

// runContainer runs a container until it exits, fails a probe or is stopped. Its output and process
// ID go to NAMESPACE.POD.log and .pid.
func (w *worker) runContainer(ctx context.Context, c container) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	cmd := exec.CommandContext(ctx, "nsenter",
		append([]string{"--net=/run/netns/" + w.id, "sh", "-ec", w.entrypoint(c), "sh"}, c.Args...)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWPID}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = time.Duration(w.Spec.TerminationGracePeriodSeconds) * time.Second
	cmd.Env = []string{"PATH=/usr/bin:/bin", "HOME=/var/lib/weir"}
	for _, e := range c.Env {
		if e.ValueFrom != nil {
			data := map[string][]byte{}
			if err := w.readSecret(&source{Name: e.ValueFrom.SecretKeyRef.Name}, data); err != nil {
				return err
			}
			e.Value = string(data[e.ValueFrom.SecretKeyRef.Key])
		}
		cmd.Env = append(cmd.Env, e.Name+"="+e.Value)
	}
	name := filepath.Join(w.dir, w.Metadata.Namespace+"."+w.Metadata.Name)
	out, err := os.OpenFile(name+".log", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer out.Close()
	cmd.Stdout, cmd.Stderr = out, out
	if err := cmd.Start(); err != nil {
		return err
	}
	if err := os.WriteFile(name+".pid", fmt.Append(nil, cmd.Process.Pid), 0o600); err != nil {
		log.Print(err)
	}
	go w.supervise(ctx, c, stop)
	return cmd.Wait()
}

// supervise runs the probes, and calls kill if the startup or liveness probe fails.
func (w *worker) supervise(ctx context.Context, c container, kill func()) {
	started := c.StartupProbe == nil
	w.probe(ctx, c, c.StartupProbe, func(ok bool) bool { started = ok; return false })
	if !started {
		kill()
		return
	}
	go w.probe(ctx, c, c.LivenessProbe, func(ok bool) bool {
		if !ok {
			kill()
		}
		return ok
	})
	ready := false
	w.probe(ctx, c, c.ReadinessProbe, func(ok bool) bool {
		if ok != ready {
			ready = ok
			w.report("Running", map[bool]string{true: "True", false: "False"}[ok])
		}
		return true
	})
}

// probe reports each success, and each failure from the threshold on, until result returns false.
func (w *worker) probe(ctx context.Context, c container, p *probe, result func(ok bool) bool) {
	if p == nil {
		return
	}
	port := p.HTTPGet.Port
	for _, named := range c.Ports {
		if port == named.Name {
			port = named.ContainerPort
		}
	}
	client := http.Client{Timeout: time.Duration(p.TimeoutSeconds) * time.Second}
	for failures := 0; ctx.Err() == nil; sleep(ctx, p.PeriodSeconds) {
		failures++
		res, err := client.Get("http://" + net.JoinHostPort(w.ip, fmt.Sprint(port)) + p.HTTPGet.Path)
		if err == nil && res.Body.Close() == nil && res.StatusCode < 400 {
			failures = 0
		}
		decided := failures == 0 || failures >= p.FailureThreshold
		if ctx.Err() != nil || decided && !result(failures == 0) {
			return
		}
	}
}

func sleep(ctx context.Context, seconds int) {
	select {
	case <-ctx.Done():
	case <-time.After(time.Duration(seconds) * time.Second):
	}
}
