"""Requests to a node that need neither a signature nor verification."""

import contextlib
import http.client
import ipaddress
import json
import os
import re
import socket
import ssl
import urllib.parse
import weakref
from collections.abc import Mapping

from weir import _cancel, errors
from weir._database import private_name, split_url

_PEM = re.compile(r"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", re.DOTALL)


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


class _Certificates:
    """The certificates of tls_ca. As in the weir command, a server must present one of them, under
    any host name, or a certificate for its host name that one of them has issued."""

    def __init__(self, file: str) -> None:
        try:
            with open(file, encoding="ascii", errors="replace") as f:
                texts = _PEM.findall(f.read())
            self.pinned = {ssl.PEM_cert_to_DER_cert(text) for text in texts}
            self.named, self.unnamed = self._context(texts), self._context(texts)
        except (OSError, ValueError) as error:
            raise errors.DataError("22023", f"cannot read tls_ca: {error}") from error
        self.unnamed.check_hostname = False

    @staticmethod
    def _context(texts: list[str]) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
        context.load_verify_locations(cadata="\n".join(texts))
        return context


def _close_all(connections: list[http.client.HTTPConnection]) -> None:
    with contextlib.suppress(IndexError):
        while True:
            connections.pop().close()


class Node:
    """One node, with a pool of connections to it."""

    def __init__(self, url: str, token: str | None, tls_ca: str | None, timeout: float) -> None:
        try:
            parts = urllib.parse.urlsplit(url)
            host, self._port = parts.hostname, parts.port
        except ValueError:
            host = None
        if not host or parts.scheme not in ("http", "https") or parts.username or parts.query:
            raise errors.DataError(
                "22023", "url must be that of a node's HTTP API, such as http://127.0.0.1:9348"
            )
        self.url, self._host, self._prefix, self._timeout = url, host, parts.path, timeout
        self._encrypted = parts.scheme == "https"
        self._certificates = _Certificates(tls_ca) if tls_ca and self._encrypted else None
        self._headers = {"Content-Type": "application/json"}
        if token:
            if not self._encrypted and not _is_loopback(host):
                raise errors.AuthorizationError(
                    "28000", "a token is sent to other machines only over https://"
                )
            self._headers["Authorization"] = f"Bearer {token}"
        self._admitted = not private_name(split_url(url)[1])
        self._idle: list[http.client.HTTPConnection] = []
        self._pid = os.getpid()
        weakref.finalize(self, _close_all, self._idle)

    def close(self) -> None:
        _close_all(self._idle)

    def _connect(self) -> http.client.HTTPConnection:
        if not self._encrypted:
            plain = http.client.HTTPConnection(self._host, self._port, timeout=self._timeout)
            plain.connect()
            return plain
        if not self._certificates:
            return self._connect_tls(ssl.create_default_context())
        connection = self._connect_tls(self._certificates.unnamed)
        if connection.sock.getpeercert(binary_form=True) in self._certificates.pinned:
            return connection
        connection.close()
        return self._connect_tls(self._certificates.named)

    def _connect_tls(self, context: ssl.SSLContext) -> http.client.HTTPSConnection:
        connection = http.client.HTTPSConnection(
            self._host, self._port, timeout=self._timeout, context=context
        )
        connection.connect()
        return connection

    def post(self, path: str, body: bytes, accept: str) -> bytes:
        """Sends a request that changes nothing, and returns the body of the response."""
        if not self._admitted:  # an honest node outside the database refuses this, and sees no more
            self._request("/v1/membership", None, {})
            self._admitted = True
        return self._request(path, body, {**self._headers, "Accept": accept})

    def _request(self, path: str, body: bytes | None, headers: Mapping[str, str]) -> bytes:
        if self._pid != os.getpid():  # the parent of a fork still uses these connections
            self._pid = os.getpid()
            self.close()
        try:
            # The node may have closed an idle connection.
            with contextlib.suppress(IndexError, ConnectionError, ssl.SSLEOFError):
                return self._exchange(self._idle.pop(), path, body, headers)
            return self._exchange(self._connect(), path, body, headers)
        except TimeoutError as error:
            raise errors.RequestTimeoutError(
                "57014",
                f"no answer from {self.url} within the timeout of {self._timeout:g}s",
                "Check the node with weir status, or pass a longer timeout to connect().",
            ) from error
        except ssl.SSLCertVerificationError as error:
            raise errors.UnavailableError(
                "08001",
                f"the certificate of {self.url} is not trusted: {error.verify_message}",
                "Pass the node's certificate as tls_ca= to connect().",
            ) from error
        except http.client.IncompleteRead as error:
            raise _aborted(self.url, error.partial) from None
        except (OSError, http.client.HTTPException) as error:
            raise errors.UnavailableError("08006", f"no answer from {self.url}: {error}") from error

    def _exchange(
        self,
        connection: http.client.HTTPConnection,
        path: str,
        body: bytes | None,
        headers: Mapping[str, str],
    ) -> bytes:
        raw = connection.sock

        def interrupt() -> None:
            with contextlib.suppress(OSError):
                socket.socket.shutdown(raw, socket.SHUT_RDWR)  # below TLS, which is in use

        try:
            with _cancel.interruptible(interrupt):
                method = "GET" if body is None else "POST"
                connection.request(method, self._prefix + path, body, headers)
                with connection.getresponse() as response:
                    data = response.read()
        except BaseException:
            connection.close()
            raise
        if connection.sock:
            self._idle.append(connection)
        if response.status == http.HTTPStatus.OK:
            return data
        raise error_in(data) or errors.UnavailableError(
            "08006", f"{self.url} answered with HTTP status {response.status}"
        )


def error_in(text: bytes) -> errors.Error | None:
    try:
        return errors.from_json(json.loads(text))
    except (ValueError, KeyError, TypeError):
        return None


def abort_reason(stream: bytes | bytearray) -> errors.Error | None:
    """Returns the error with which a node has ended an Arrow stream, if there is one."""
    tail = bytes(stream[-4096:])
    return error_in(tail[max(tail.rfind(b'{"code":'), 0) :])


def _aborted(url: str, partial: bytes) -> errors.Error:
    return abort_reason(partial) or errors.UnavailableError(
        "08006", f"the connection to {url} was lost before the end of the answer"
    )
