package java

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"weir/internal/longtest"
	"weir/testnet/intake"
)

func checkIntake(t *testing.T, class, jars string) {
	t.Parallel()
	dir := t.TempDir()
	path := jars + built(t) + string(os.PathListSeparator) + dir
	run(t, command("", "javac", "-proc:none", "-cp", path, "-sourcepath", "testdata", "-d", dir,
		"testdata/"+class+".java"))
	intake.Check(t, filepath.Join(workDir, "weir"), intake.Way{
		Command: func(t *testing.T, in intake.Input) *exec.Cmd {
			options := []string{"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", path, class}
			return command("", "java", append(options, in.Arguments(t)...)...)
		},
		Finished: `(?m)^finished$`,
		Survives: jars != "",
	})
}

func TestIntake(t *testing.T) { checkIntake(t, "Intake", "") }

func TestIntakeByFlink(t *testing.T) {
	longtest.RequireAll(t, "runs forty Flink jobs")
	checkIntake(t, "FlinkIntake", flinkJars+"/*"+string(os.PathListSeparator))
}
