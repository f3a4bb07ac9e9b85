"""The names and the addresses of private databases."""

import re

from weir import errors

_SHARED = ("weir", "postgres")
_URL = re.compile(r"(?P<node>[^/]*//[^/]+.*)/db/(?P<name>[^/]+)")


def private_name(database: str | None) -> str:
    """Checks the name of a database, and returns "" for the shared one."""
    if database is None or database in _SHARED:
        return ""
    if not (isinstance(database, str) and re.fullmatch(r"[A-Za-z0-9_-]{1,63}", database)):
        raise errors.DataError(
            "22023", "the name of a database has 1 to 63 letters, digits, hyphens and underscores"
        )
    return database


def split_url(url: str) -> tuple[str, str | None]:
    """Returns the URL of the node itself, and the name after /db/, if any."""
    url = url.rstrip("/")
    found = _URL.fullmatch(url)
    return (found["node"], found["name"]) if found else (url, None)


def address(urls: list[str], database: str | None) -> tuple[list[str], str]:
    """Returns the URLs of one database at some nodes, and its name if it is private."""
    nodes, given = zip(*map(split_url, urls), strict=True)
    names = {private_name(database if name is None else name) for name in given}
    if database is not None:
        names.add(private_name(database))
    if len(names) > 1:
        raise errors.DataError("22023", "url and database must name the same database")
    name = names.pop()
    return [f"{node}/db/{name}" if name else node for node in nodes], name
