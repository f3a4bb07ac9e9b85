package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"time"

	"github.com/creack/pty"
)

const (
	// Each port sends burst characters every burstTime, which saturates 9,600 baud. A UART delivers
	// characters in such bursts.
	recordSpeed = 9600
	burst       = 10
	burstTime   = burst * 10 * time.Second / recordSpeed
)

// childUsage is the resource usage that a child process reports.
type childUsage struct{ Core, Memory, Bytes float64 }

// SerialRecording measures the cost of recording ports that send continuously.
func SerialRecording(ctx context.Context, cfg SerialConfig) ([]Figure, error) {
	args := append(slices.Clone(cfg.Self), "record", fmt.Sprint(cfg.Seconds))
	var devices []*os.File
	for range cfg.Lines {
		device, port, err := pty.Open()
		if err != nil {
			return nil, err
		}
		defer device.Close()
		defer port.Close()
		devices, args = append(devices, device), append(args, port.Name())
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		text := []byte("123456789\n")
		for next := time.Now(); ctx.Err() == nil; next = next.Add(burstTime) {
			time.Sleep(time.Until(next))
			for _, d := range devices {
				_, _ = d.Write(text) // only bytes that are read are counted
			}
		}
	}()
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Stderr = os.Stderr
	output, err := cmd.Output()
	if err != nil {
		return nil, err
	}
	var u childUsage
	if err := json.Unmarshal(output, &u); err != nil {
		return nil, err
	}
	name := func(what string) string {
		return fmt.Sprintf("%d recorded lines of %d baud: %s", cfg.Lines, recordSpeed, what)
	}
	return []Figure{
		{Name: name("processor"), Value: 100 * u.Core, Unit: "% of a core"},
		{Name: name("memory beside the program"), Value: u.Memory / 1e6, Unit: "MB"},
		{Name: name("recorded"), Value: u.Bytes, Unit: "bytes/s"},
	}, nil
}
