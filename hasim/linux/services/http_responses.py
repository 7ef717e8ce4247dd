"""HTTP responses of the simulated Apache: documents, errors and the status page."""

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
    """Return the response to a request from the address `source`, or None if no server is listening."""
    machine = stage.machines[node]
    listeners = find_listeners(machine, address, port)
    if not listeners:
        return None
    workers = [process for process in listeners if is_worker(machine, process) and not process.stopped]
    if not workers:
        return HttpResponse(0)
    return _handle_request(stage, machine, workers[0].data["server"], path, source)


def _handle_request(
    stage: MutableWorld, machine: Machine, server: ApacheConfig, path: str, source: str
) -> HttpResponse:
    path, _, query = path.partition("?")
    locations = [section for section in server.sections if section.kind == "location" and _is_under(section.path, path)]
    file = server.document_root.rstrip("/") + path
    folders = sorted(
        (section for section in server.sections if section.kind == "directory" and _is_under(section.path, file)),
        key=lambda section: len(section.path),
    )
    if not is_allowed([*folders, *locations], source):
        return _build_error(403, path)
    handlers = [section.handler for section in locations if section.handler]
    if handlers and handlers[-1] == "server-status" and "status" in server.modules:
        return _serve_status_page(stage, machine, server, query == "auto")
    return _serve_document(machine, server, file, path)


def _is_under(prefix: str, path: str) -> bool:
    prefix = prefix.rstrip("/")
    return path == prefix or path.startswith(prefix + "/")


def _serve_document(machine: Machine, server: ApacheConfig, file: str, path: str) -> HttpResponse:
    files = machine.files
    if files.is_dir(file):
        names = [f"{file.rstrip('/')}/{name}" for name in server.index]
        index = next((name for name in names if files.is_file(name)), None)
        return HttpResponse(200, files.read(index), "OK") if index else _build_error(403, path)
    if files.is_file(file):
        kind = "text/html; charset=UTF-8" if file.endswith((".html", ".htm")) else "text/plain; charset=UTF-8"
        return HttpResponse(200, files.read(file), "OK", kind)
    return _build_error(404, path)


def _build_error(status: int, path: str) -> HttpResponse:
    reason = _REASONS[status]
    message = f"You have no access to {path}." if status == 403 else f"There is no {path} on this server."
    head = f"<!DOCTYPE HTML>\n<html><head>\n<title>{status} {reason}</title>\n</head><body>\n"
    return HttpResponse(status, f"{head}<h1>{reason}</h1>\n<p>{message}</p>\n</body></html>\n", reason)


def _serve_status_page(stage: MutableWorld, machine: Machine, server: ApacheConfig, plain: bool) -> HttpResponse:
    parents = [process for process in machine.processes.find_by_name("httpd") if not is_worker(machine, process)]
    uptime = (stage.time - min((process.started for process in parents), default=stage.time)) // 1000
    idle = sum(1 for process in machine.processes.find_by_name("httpd") if is_worker(machine, process)) - 1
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
