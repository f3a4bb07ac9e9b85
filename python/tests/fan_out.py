"""A worker's function. As a program, runs the worker: fan_out.py URL HOME NAME HEIGHT."""

import secrets
import sys
import warnings

import weir

COPIES = 10
PADDING = 40_000  # the results of a batch then need several transactions


def fan_out(copies, padding=0):
    """Returns a function that is not deterministic, and has no results for multiples of 3."""

    def function(batch):
        numbers = [n for n in batch["n"].to_pylist() if n % 3 for _ in range(copies)]
        call = secrets.token_hex(4)
        return [{"n": n, "call": call, "padding": secrets.token_bytes(padding)} for n in numbers]

    return function


class WithoutPandas:
    """Arrow imports pandas if it can, which would take most of a short run."""

    @staticmethod
    def find_spec(name, *_):
        if name == "pandas":
            raise ModuleNotFoundError(name)


if __name__ == "__main__":
    url, home, name, height = sys.argv[1:]
    sys.meta_path.insert(0, WithoutPandas)
    warnings.simplefilter("ignore", weir.WeirWarning)
    options = {"source": f"{name}_in", "target": f"{name}_out", "batch_rows": 3}
    with weir.connect(url, key="weir", home=home) as con:
        weir.Worker(con, name, function=fan_out(COPIES, PADDING), **options).run(int(height))
