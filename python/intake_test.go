package python

import (
	"os"
	"os/exec"
	"testing"

	"weir/internal/longtest"
	"weir/testnet/intake"
)

func TestIntake(t *testing.T) {
	longtest.Require(t, "kills a node and a program several times")
	python, binary := interpreter(t), weirBinary(t)
	check := func(t *testing.T, python, way string) {
		intake.Check(t, binary, intake.Way{
			Command: func(t *testing.T, in intake.Input) *exec.Cmd {
				cmd := exec.Command(python, append([]string{"tests/intake.py", way}, in.Arguments(t)...)...)
				cmd.Env = append(os.Environ(), "WEIR_BINARY="+binary, "PYTHONPATH=src",
					"PYSPARK_PYTHON="+python)
				return cmd
			},
			Finished: `(?m)^finished$`,
		})
	}
	t.Run("library", func(t *testing.T) { check(t, python, "library") })
	t.Run("spark", func(t *testing.T) { check(t, sparkInterpreter(t), "spark") })
}
