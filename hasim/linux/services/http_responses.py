"""The simulated Apache's answers to HTTP requests: documents, errors and the status page."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.linux.machine import Machine
from hasim.linux.services.apache_config import ApacheConfig, is_allowed
from hasim.linux.services.httpd import find_listeners, is_worker

if TYPE_CHECKING:
    from hasim.linux.mutable_world import MutableWorld


@dataclass(frozen=True, slots=True)
class HttpResponse:
    """An HTTP response. Status 0 means that the connection is accepted, but never answered."""

    status: int
    body: str = ""
    reason: str = ""
    kind: str = "text/html; charset=UTF-8"


_REASONS = {200: "OK", 403: "Forbidden", 404: "Not Found"}


def request(stage: MutableWorld, node: str, address: str, port: int, path: str, source: str) -> HttpResponse | None:
    """The response of the server on a machine at one of its addresses; None if no server listens there.

    ``source`` is the client's address as the server sees it.
    """
    machine = stage.machines[node]
    holders = find_listeners(machine, address, port)
    if not holders:
        return None
    workers = [process for process in holders if is_worker(machine, process) and not process.stopped]
    if not workers:
        return HttpResponse(0)
    return _answer(stage, machine, workers[0].data["server"], path, source)


def _answer(stage: MutableWorld, machine: Machine, server: ApacheConfig, path: str, source: str) -> HttpResponse:
    path, _, query = path.partition("?")
    locations = [s for s in server.sections if s.kind == "location" and _covers(s.path, path)]
    file = server.document_root.rstrip("/") + path
    folders = sorted(
        (s for s in server.sections if s.kind == "directory" and _covers(s.path, file)), key=lambda s: len(s.path)
    )
    if not is_allowed([*folders, *locations], source):
        return _error(403, path)
    handlers = [section.handler for section in locations if section.handler]
    if handlers and handlers[-1] == "server-status" and "status" in server.modules:
        return _status_page(stage, machine, server, query == "auto")
    return _document(machine, server, file, path)


def _covers(prefix: str, path: str) -> bool:
    prefix = prefix.rstrip("/")
    return path == prefix or path.startswith(prefix + "/")


def _document(machine: Machine, server: ApacheConfig, file: str, path: str) -> HttpResponse:
    files = machine.files
    if files.is_dir(file):
        names = [f"{file.rstrip('/')}/{name}" for name in server.index]
        found = next((name for name in names if files.is_file(name)), None)
        return HttpResponse(200, files.read(found), "OK") if found else _error(403, path)
    if files.is_file(file):
        kind = "text/html; charset=UTF-8" if file.endswith((".html", ".htm")) else "text/plain; charset=UTF-8"
        return HttpResponse(200, files.read(file), "OK", kind)
    return _error(404, path)


def _error(status: int, path: str) -> HttpResponse:
    reason = _REASONS[status]
    words = f"You have no access to {path}." if status == 403 else f"There is no {path} on this server."
    head = f"<!DOCTYPE HTML>\n<html><head>\n<title>{status} {reason}</title>\n</head><body>\n"
    return HttpResponse(status, f"{head}<h1>{reason}</h1>\n<p>{words}</p>\n</body></html>\n", reason)


def _status_page(stage: MutableWorld, machine: Machine, server: ApacheConfig, plain: bool) -> HttpResponse:
    parents = [p for p in machine.processes.find_by_name("httpd") if not is_worker(machine, p)]
    uptime = (stage.time - min((p.started for p in parents), default=stage.time)) // 1000
    idle = sum(1 for p in machine.processes.find_by_name("httpd") if is_worker(machine, p)) - 1
    if plain:
        text = f"ServerUptimeSeconds: {uptime}\nBusyWorkers: 1\nIdleWorkers: {max(idle, 0)}\n"
        return HttpResponse(200, text, "OK", "text/plain; charset=ISO-8859-1")
    name = server.server_name or machine.name
    return HttpResponse(
        200,
        f"<!DOCTYPE HTML>\n<html><head>\n<title>Apache Status</title>\n</head><body>\n"
        f"<h1>Apache Server Status for {name}</h1>\n<dl><dt>Server uptime: {uptime} seconds</dt>\n"
        f"<dt>1 requests currently being processed, {max(idle, 0)} idle workers</dt></dl>\n</body></html>\n",
        "OK",
    )
