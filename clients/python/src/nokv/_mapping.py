"""The key-value view of a directory, as zarr uses it."""

from __future__ import annotations

from typing import Any, Iterable

from fsspec.mapping import FSMap


class Mapper(FSMap):
    """A mapper that raises KeyError only for a missing key, and never takes a key as a pattern."""

    def __getitem__(self, key: str, default: Any = None) -> Any:
        try:
            return self.fs.cat_file(self._key_to_str(key))
        except self.missing_exceptions as error:
            if default is not None:
                return default
            raise KeyError(key) from error

    def getitems(self, keys: Iterable[str], on_error: str = "raise") -> dict[str, Any]:
        names = list(keys)
        results = self.fs._run_batch(self.__getitem__, names, returned=() if on_error == "raise" else (KeyError,))
        return {key: found for key, found in zip(names, results) if on_error == "return" or not isinstance(found, KeyError)}

    def __delitem__(self, key: str) -> None:
        try:
            self.fs._remove(self._key_to_str(key), recursive=False)
        except (FileNotFoundError, NotADirectoryError) as error:
            raise KeyError(key) from error

    def delitems(self, keys: Iterable[str]) -> None:
        for key in sorted(set(keys), reverse=True):
            self.fs._remove(self._key_to_str(key), recursive=False)

    def clear(self) -> None:
        """Removes all keys. The directory stays, with its mode, grants and quota."""
        if self.fs.exists(self.root):
            self.fs._empty(self.root)

    def __reduce__(self) -> tuple[Any, ...]:
        return Mapper, (self.root, self.fs, False, False, self.missing_exceptions)
