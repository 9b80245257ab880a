"""The calls about services."""

from __future__ import annotations

import uuid
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, cast
from urllib.parse import quote

from . import _uploads
from ._errors import SurestateError
from ._transport import Transport
from ._types import Endpoint, Json, Service

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from ._types import ServiceKeywords

_ATTEMPTS = 10


class Services:
    """What `Client.services` returns. Name a service as NAME, TENANT/NAME, or by what a method returned."""

    def __init__(self, transport: Transport, tenant: str) -> None:
        self._transport = transport
        self._tenant = tenant

    def list(self) -> Sequence[Service]:
        """Returns the services of the client's tenant, or without one all that the caller may read."""
        found = self._transport.call("GET", "resources", {"kinds": "service"}).get("resources", [])
        return [each["service"] for each in found if self._tenant in ("", each["service"]["tenant"])]

    def get(self, service: str | Service) -> Service:
        """Returns a service with its status and replicas."""
        tenant, name = self._address(service)
        found = self._transport.call("GET", "resources/service/" + quote(name, safe=""), {"tenant": tenant})
        return cast(Service, found["service"])

    def apply(
        self,
        manifest: Mapping[str, object] | None = None,
        /,
        *,
        request_id: str = "",
        **fields: Unpack[ServiceKeywords],
    ) -> Service:
        """Creates or replaces a service, given as a mapping, as keywords, or both, and returns it.

        It sends each directory that `upload` names in the template.
        """
        service: Json = {**(manifest or {}), **fields}
        if isinstance(template := service.get("template"), Mapping):
            tenant = service.get("tenant") or self._tenant
            service["template"] = _uploads.with_digests(self._transport, tenant, template, Path())
        return self._apply({"service": service}, request_id)

    def scale(
        self, service: str | Service, replicas: int | None = None, *, min: int | None = None, max: int | None = None
    ) -> Service:
        """Sets `replicas` of a service without scaling, or `min` and `max` of one with scaling."""
        bounds = {key: value for key, value in (("min", min), ("max", max)) if value is not None}
        if (replicas is None) == (not bounds):
            raise ValueError("replicas: missing, or given beside min or max (expected: replicas, or min and max)")
        if min is not None and min < 1:
            raise ValueError(f"min: {min} (expected: at least 1)")
        attempt = 1
        while True:
            stored = self.get(service)
            if ("scaling" in stored) != bool(bounds):
                expected = "min and max" if "scaling" in stored else "replicas"
                raise ValueError(f"service {stored['name']} is not scaled this way (expected: {expected})")
            change: Json = {"scaling": {**stored["scaling"], **bounds}} if bounds else {"replicas": replicas}
            try:
                return self._apply({"service": {**stored, **change}, "expectedRevision": stored["revision"]}, "")
            except SurestateError as error:
                if error.code != "GENERATION_MISMATCH" or attempt == _ATTEMPTS:
                    raise
            attempt += 1

    def delete(self, service: str | Service, *, request_id: str = "") -> None:
        """Deletes a service and cancels its replicas."""
        tenant, name = self._address(service)
        body = {"resources": [{"kind": "service", "name": name}]}
        self._transport.call("POST", "resources:delete", {"tenant": tenant}, body, request_id or str(uuid.uuid4()))

    def endpoints(self, service: str | Service) -> Sequence[Endpoint]:
        """Returns the ready replicas, oldest first."""
        stored = self.get(service)
        found = self._transport.call("GET", "endpoints", {"tenant": stored["tenant"], "service": stored["name"]})
        return [endpoint for each in found["services"] for endpoint in each["endpoints"]]

    def _apply(self, resource: Json, request_id: str) -> Service:
        query, body = {"tenant": self._tenant}, {"resources": [resource]}
        reply = self._transport.call("POST", "resources:apply", query, body, request_id or str(uuid.uuid4()))
        return self.get(reply["results"][0]["name"])

    def _address(self, service: str | Service) -> tuple[str, str]:
        if not isinstance(service, str):
            return service["tenant"], service["name"]
        tenant, _, name = service.rpartition("/")
        return tenant or self._tenant, name
