"""Puts the weir executable into the wheel.

scripts/release passes the executable that it has built as WEIR_WHEEL_BINARY, and its platform, such
as linux/arm64, as WEIR_WHEEL_PLATFORM. Otherwise Go builds one for this machine.
"""

import os
import platform
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

# The executable is static, so it runs with any C library. Go 1.27 needs macOS 13.
TAGS = {
    "linux/amd64": "manylinux_2_17_x86_64.musllinux_1_1_x86_64",
    "linux/arm64": "manylinux_2_17_aarch64.musllinux_1_1_aarch64",
    "darwin/amd64": "macosx_13_0_x86_64",
    "darwin/arm64": "macosx_13_0_arm64",
    "windows/amd64": "win_amd64",
}
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
LICENCES = ["LICENSE", "LICENSES-THIRD-PARTY", "NOTICE"]


def this_platform() -> str:
    machine = platform.machine().lower()
    return f"{platform.system().lower()}/{ARCHITECTURES.get(machine, machine)}"


def go_build(repository: Path, target: str, output: Path) -> None:
    if not shutil.which("go") or not (repository / "go.mod").is_file():
        sys.exit(
            "Building this package needs Go 1.27 and the whole Weir repository. "
            "Install a wheel from a release instead, which needs neither."
        )
    system, architecture = target.split("/")
    subprocess.run(
        ["go", "build", "-trimpath", "-ldflags=-s -w", "-o", output, "./cmd/weir"],
        cwd=repository,
        env=os.environ | {"CGO_ENABLED": "0", "GOOS": system, "GOARCH": architecture},
        check=True,
    )


class Hook(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        repository = Path(self.root).resolve().parent
        target = os.environ.get("WEIR_WHEEL_PLATFORM") or this_platform()
        if target not in TAGS:
            sys.exit(f"Weir does not support {target}, only {', '.join(TAGS)}.")
        name = "weir.exe" if target.startswith("windows") else "weir"
        self.scratch = tempfile.TemporaryDirectory()
        if version == "editable":
            binary = Path(self.root, "src/weir/bin", name)
            binary.parent.mkdir(exist_ok=True)
        else:
            binary = Path(self.scratch.name, name)
            build_data["force_include"][str(binary)] = f"weir/bin/{name}"
        if built := os.environ.get("WEIR_WHEEL_BINARY"):
            shutil.copyfile(built, binary)
        else:
            go_build(repository, target, binary)
        binary.chmod(0o755)
        build_data["tag"], build_data["pure_python"] = f"py3-none-{TAGS[target]}", False
        for licence in LICENCES:
            build_data["extra_metadata"][str(repository / licence)] = licence

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        self.scratch.cleanup()
