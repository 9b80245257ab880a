"""The calls about holds."""

from __future__ import annotations

import uuid
from collections.abc import Iterator, Mapping, Sequence
from urllib.parse import quote

from ._errors import SurestateError
from ._transport import Transport
from ._types import Json


class Holds:
    """What `Client.holds` returns. Name a hold by its id, or by what a method returned.

    A `ttl` is a duration such as "30s". Conflicts raise SurestateError with the code PLAN_CONFLICT, and are in the
    `conflicts` of its `problem`.
    """

    def __init__(self, transport: Transport, tenant: str) -> None:
        self._transport = transport
        self._tenant = tenant

    def create(self, plan: Mapping[str, object], ttl: str, *, request_id: str = "") -> Json:
        """Reserves the resources of a plan, and returns the hold."""
        query = {"tenant": self._tenant, "ttl": ttl}
        return _hold(self._transport.call("POST", "holds", query, plan, request_id or str(uuid.uuid4())))

    def renew(self, hold: str | Json, ttl: str, *, fencing_token: int = 0, request_id: str = "") -> Json:
        """Returns the hold with its new `fencingToken`. With `fencing_token`, the hold must still have that one."""
        return self._change("POST", hold, ":renew", {"ttl": ttl, "fencingToken": fencing_token}, request_id)

    def confirm(self, hold: str | Json, *, request_id: str = "") -> Json:
        """Binds the hold's allocations, which then no longer expire."""
        return self._change("POST", hold, ":confirm", {}, request_id)

    def release(self, hold: str | Json, *, request_id: str = "") -> Json:
        """Frees what the hold keeps."""
        return self._change("DELETE", hold, "", {}, request_id)

    def list(self, *, owner: str = "", labels: Sequence[str] = ()) -> Iterator[Json]:
        """Yields the active holds and those of the last hour. `labels` has conditions such as "app=notebook"."""
        query: Json = {"tenant": self._tenant, "owner": owner, "labelSelector": labels}
        yield from self._transport.items("holds", query)

    def _change(self, method: str, hold: str | Json, verb: str, query: Json, request_id: str) -> Json:
        name, tenant = (hold, self._tenant) if isinstance(hold, str) else (hold["id"], hold["tenant"])
        path = "holds/" + quote(name, safe="") + verb
        query = {**query, "tenant": tenant}
        return _hold(self._transport.call(method, path, query, None, request_id or str(uuid.uuid4())))


def _hold(reply: Json) -> Json:
    # A conflict without a kind only says that a long reply was cut.
    conflicts = [conflict for conflict in reply.get("conflicts", []) if "kind" in conflict]
    if conflicts:
        raise SurestateError({"code": "PLAN_CONFLICT", "detail": conflicts[0]["message"], "conflicts": conflicts})
    hold: Json = reply["hold"]
    return hold
