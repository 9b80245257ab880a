# Type checkers read this instead of _types.py. The build appends a dictionary for each message, with all its keys.
import typing as _t

_Key = _t.TypeVar("_Key", contravariant=True)

class _Keyed(_t.Protocol[_Key]):
    """A dictionary. The keys of a literal are checked, and unlike a TypedDict it also admits a plain variable."""

    def __getitem__(self, key: _Key, /) -> object: ...

Json: _t.TypeAlias = dict[str, _t.Any]
Job: _t.TypeAlias = JobResource
Task: _t.TypeAlias = TaskResource
Endpoint: _t.TypeAlias = ReplicaEndpoint

class Changes(_t.TypedDict):
    revision: int
    initial: bool
    events: list[WatchEvent]
    resumeToken: str
