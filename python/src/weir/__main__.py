"""The command `weir`, which runs the executable in the package."""

import os
import subprocess
import sys

from weir._sidecar import executable
from weir.errors import SidecarError


def main() -> None:
    try:
        command = [executable(), *sys.argv[1:]]
    except SidecarError as error:
        sys.exit(f"weir: {error}")
    if sys.platform != "win32":
        os.execv(command[0], command)
    with subprocess.Popen(command) as process:
        while True:
            try:
                sys.exit(process.wait())
            except KeyboardInterrupt:
                continue  # the executable has received it too


if __name__ == "__main__":
    main()
