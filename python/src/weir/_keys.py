"""Signing keys, in the file format of `weir keys`."""

import json
import os
import secrets
from pathlib import Path
from typing import Any, Self

from weir import errors
from weir._sidecar import Sidecar

StrPath = str | os.PathLike[str]


def home_directory(home: StrPath | None) -> Path:
    return Path(home or "~/.weir").expanduser()


class Key:
    """An Ed25519 key pair. Only the user's own processes ever see its private half."""

    public: str
    """The public key in hexadecimal, as `CALL add_key` takes it."""

    _file: dict[str, str] | None = None  # set if only the sidecar can use the key

    def __init__(self, seed: bytes) -> None:
        """Makes the key with a private 32-byte seed, such as one from a secret store."""
        with Sidecar() as sidecar:
            self.public = sidecar.call("public_key", body=seed).result["public"]
        self._seed = bytes(seed)

    @classmethod
    def generate(cls) -> Self:
        """Returns a new key, which is not stored until it is saved."""
        return cls(secrets.token_bytes(32))

    @classmethod
    def load(
        cls, source: StrPath, *, home: StrPath | None = None, passphrase: str | None = None
    ) -> Self:
        """Reads a key file. A name, such as "alice", means the key of `weir keys add alice`.

        `passphrase` decrypts an encrypted file, or is the PIN of a PKCS#11 token. By default it
        comes from the same environment variables as for the `weir` command.
        """
        path = Path(source).expanduser()
        if isinstance(source, str) and path.name == source and path.suffix != ".json":
            base = home_directory(home)
            places = [base / "keys" / f"{source}.json", base / "dev/keys" / f"{source}.json", path]
            path = next((p for p in places if p.is_file()), places[0])
        try:
            stored = json.loads(path.read_bytes())
            if any(kind in stored for kind in ("encrypted", "pkcs11", "command")):
                return cls._protected(path, passphrase)
            seed, public = bytes.fromhex(stored["private"]), stored["public"]
            valid = stored["type"] == "ed25519" and len(seed) == 32
        except OSError as error:
            raise errors.AuthorizationError(
                "28000",
                f"cannot read the key {path}: {error.strerror}",
                "Create one with weir.Key.generate().save(path), or with weir keys add.",
            ) from error
        except (ValueError, KeyError, TypeError):
            valid = False  # the exception might quote the private key
        if not valid or (key := cls(seed)).public != public:
            raise errors.AuthorizationError("28000", f"{path} does not hold a valid key")
        return key

    @classmethod
    def _protected(cls, path: Path, secret: str | None) -> Self:
        key = cls.__new__(cls)
        key._file = {"path": str(path.absolute()), "secret": secret or ""}
        with Sidecar() as sidecar:
            key.public = sidecar.call("check_key", key._file).result["public"]
        return key

    def _settings(self) -> dict[str, Any]:
        return {"key_file": self._file} if self._file else {"seed": self._seed.hex()}

    def save(self, path: StrPath) -> None:
        """Writes the key to a new file that only its owner can read."""
        if self._file:
            raise errors.AuthorizationError(
                "28000", "a protected key cannot be saved", f"Copy {self._file['path']} instead."
            )
        stored = {"type": "ed25519", "public": self.public, "private": self._seed.hex()}
        flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL
        with open(os.open(Path(path).expanduser(), flags, 0o600), "w", encoding="ascii") as file:
            print(json.dumps(stored, indent=2), file=file, flush=True)
            os.fsync(file.fileno())

    def __repr__(self) -> str:
        return f"<weir.Key {self.public}>"
