"""The errors of the client. Those with a POSIX counterpart are also instances of Python's exception for it."""

from __future__ import annotations

import errno
from typing import Any

# fsspec's mapper reports these as a missing key.
MISSING_FILE_ERRORS = (FileNotFoundError, IsADirectoryError, NotADirectoryError)

_ERRNO = {
    "ALREADY_EXISTS": errno.EEXIST,
    "NOT_A_DIRECTORY": errno.ENOTDIR,
    "IS_A_DIRECTORY": errno.EISDIR,
    "NOT_EMPTY": errno.ENOTEMPTY,
    "NAME_TOO_LONG": errno.ENAMETOOLONG,
    "PATH_TOO_LONG": errno.ENAMETOOLONG,
    "TOO_MANY_SYMLINKS": errno.ELOOP,
    "QUOTA_EXCEEDED": errno.EDQUOT,
    "NO_SPACE": errno.ENOSPC,
    "PERMISSION_DENIED": errno.EACCES,
    "NOT_PERMITTED": errno.EACCES,
    "OPERATION_NOT_PERMITTED": errno.EPERM,
    "INVALID_ARGUMENT": errno.EINVAL,
    "INVALID_NAME": errno.EINVAL,
    "LOCK_HELD": errno.EAGAIN,
    "DEADLOCK": errno.EDEADLK,
}


class NokvError(OSError):
    """A rejected or failed call. `reason` is one of the server's stable reasons, such as "QUOTA_EXCEEDED".

    `step` is the index of the failed step of a transaction with several steps. It is negative for a condition of the transaction.
    """

    step: int | None = None

    def __init__(self, reason: str, message: str) -> None:
        super().__init__(errno.ENOENT if isinstance(self, FileNotFoundError) else _ERRNO.get(reason, errno.EIO), message)
        self.reason = reason
        self.message = message

    def __str__(self) -> str:
        return f"{self.reason}: {self.message}"

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.reason, self.message), self.__dict__


class NotFound(NokvError, FileNotFoundError):
    """The entry, mount or snapshot does not exist."""


class AlreadyExists(NokvError, FileExistsError):
    """The name is taken."""


class NotADirectory(NokvError, NotADirectoryError):
    """A directory was required."""


class IsADirectory(NokvError, IsADirectoryError):
    """A file was required."""


class PermissionDenied(NokvError, PermissionError):
    """The login has failed, or the user lacks a privilege or a POSIX permission."""


class ConditionFailed(NokvError):
    """A condition of the change does not hold, so nothing was changed."""


class LockHeld(NokvError):
    """Another owner has held a conflicting lock until the timeout."""


class Unavailable(NokvError):
    """No server could be reached until the timeout."""


class UnknownOutcome(NokvError):
    """The change may or may not have been applied. To find out, send it again with `request_id` within 10 minutes."""

    request_id: bytes | None = None


_CLASSES: dict[str, type[NokvError]] = {
    "NOT_FOUND": NotFound,
    "MOUNT_NOT_FOUND": NotFound,
    "SNAPSHOT_NOT_FOUND": NotFound,
    "ALREADY_EXISTS": AlreadyExists,
    "NOT_A_DIRECTORY": NotADirectory,
    "IS_A_DIRECTORY": IsADirectory,
    "NOT_AUTHENTICATED": PermissionDenied,
    "NOT_PERMITTED": PermissionDenied,
    "PERMISSION_DENIED": PermissionDenied,
    "OPERATION_NOT_PERMITTED": PermissionDenied,
    "CONDITION_FAILED": ConditionFailed,
    "UNKNOWN_OUTCOME": UnknownOutcome,
}


def error(reason: str, message: str) -> NokvError:
    """Returns the exception of the class that belongs to a reason."""
    return _CLASSES.get(reason, NokvError)(reason, message)
