"""The ``curl`` and ``wget`` HTTP clients."""

import re

from hasim.simulator.linux.network.reachability import ConnectFailure, http_get, reject_internet_host, resolve
from hasim.simulator.linux.packages.agent_files import render_agent_file
from hasim.simulator.linux.programs.installers.repositories import render_download
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    ParsedOptions,
    command,
    getopt,
    resolve_operand,
)
from hasim.simulator.linux.services.httpd import HttpResponse

_URL = re.compile(r"(?:(\w+)://)?([^/:?#]+)(?::(\d{1,9}))?([/?][^#]*)?")
_AGENT_URL = re.compile(r"https?://[\w.]*github[\w.]*/\S+/haproxy")
"""The URL from which tutorials download the HAProxy agent, which is not part of resource-agents."""
_NO_ROUTE_SECONDS = 3.0


def _fetch(context: MachineContext, url: str) -> tuple[str, int, HttpResponse | ConnectFailure | None]:
    """Return a URL's host, port, and response or connection error. Returns None for an unknown host."""
    match = _URL.fullmatch(url)
    if match is not None and _AGENT_URL.fullmatch(url):
        context.report_notice("haproxy-agent")
        return (
            match[2],
            443,
            HttpResponse(200, render_agent_file("heartbeat", "haproxy"), "OK", "text/plain", server=""),
        )
    if match and resolve(context.sim, context.node, match[2]) is None and (stand_in := render_download(url)):
        context.report_no_effect(match[2], kind="download")
        return match[2], 80, HttpResponse(200, stand_in, "OK")
    if match is None or (match[1] or "http") != "http":
        raise CommandUsageError(f"not simulated by hasim: fetching {url}", 3)
    host, port, path = match[2], int(match[3] or 80), match[4] or "/"
    reject_internet_host(context.sim, context.node, host)
    address = resolve(context.sim, context.node, host)
    if address is None:
        return host, port, None
    answer = http_get(context.sim, context.node, address, port, path if path.startswith("/") else "/" + path, host)
    if answer is ConnectFailure.NO_ROUTE:
        context.wait(_NO_ROUTE_SECONDS)
    if isinstance(answer, HttpResponse) and answer.unsimulated:
        context.report_notice("apache-directives", names=", ".join(answer.unsimulated))
    return host, port, answer


_ARP_TIMEOUT_MS = 3072
_CURL_IGNORED_OPTIONS = "k insecure L location A= user-agent= 4 connect-timeout= noproxy= retry="
_CURL_REFUSED = "H= header= X= request= d= data= u="


@command("curl")
def curl(context: MachineContext, arguments: list[str]) -> int:
    """Fetch URLs (``curl [-sSfIikLv] [-o FILE] [-w FORMAT] [-m SECONDS] URL...``)."""
    long = (
        "silent",
        "remote-name",
        "verbose",
        "show-error",
        "fail",
        "head",
        "include",
        "output=",
        "write-out=",
        "max-time=",
    )
    parsed = getopt(
        "curl", arguments, "sSfIiOvo:w:m:", long, ignored=_CURL_IGNORED_OPTIONS, refused=_CURL_REFUSED, status=2
    )
    if not parsed.operands:
        raise CommandUsageError("curl: try 'curl --help' or 'curl --manual' for more information", 2)
    status = 0
    for url in parsed.operands:
        status = _curl_one(context, parsed, url)
    return status


def _curl_one(context: MachineContext, parsed: ParsedOptions, url: str) -> int:
    quiet = parsed.has("s", "silent") and not parsed.has("S", "show-error")
    form = parsed.get("w") or parsed.get("write-out")
    host, port, answer = _fetch(context, url)
    if answer is None or isinstance(answer, ConnectFailure) or not answer.status:
        code, text = _describe_curl_error(context, parsed, host, port, answer)
        if not quiet:
            context.err(f"curl: ({code}) {text}\n")
        if form:
            context.out(_expand_write_out(form, 0, 0))
        return code
    failed = answer.status >= 400 and parsed.has("f", "fail")
    if failed and not quiet:
        context.err(f"curl: (22) The requested URL returned error: {answer.status} {answer.reason}\n")
    if parsed.has("v", "verbose"):
        context.err(f"* Connected to {host} port {port}\n< HTTP/1.1 {answer.status} {answer.reason}\n")
    text = _format_headers(answer) if parsed.has("I", "i", "head", "include") else ""
    if not parsed.has("I", "head") and not failed:
        text += answer.body
    output = _get_file_name(url) if parsed.has("O", "remote-name") else parsed.get("o") or parsed.get("output")
    if output:
        context.files.write(resolve_operand(context, output), text)
    else:
        context.out(text)
    if form:
        context.out(_expand_write_out(form, answer.status, len(answer.body.encode())))
    return 22 if failed else 0


def _format_headers(answer: HttpResponse) -> str:
    server = f"Server: {answer.server}\r\n" if answer.server else ""
    return (
        f"HTTP/1.1 {answer.status} {answer.reason}\r\n{server}"
        f"Content-Length: {len(answer.body.encode())}\r\nContent-Type: {answer.kind}\r\n\r\n"
    )


def _get_file_name(url: str) -> str:
    return url.split("://")[-1].partition("/")[2].rpartition("/")[2] or "index.html"


def _expand_write_out(form: str, status: int, size: int) -> str:
    text = form.replace("%{http_code}", f"{status:03d}").replace("%{response_code}", f"{status:03d}")
    return text.replace("%{size_download}", str(size)).replace("\\n", "\n").replace("\\t", "\t")


def _describe_curl_error(
    context: MachineContext, parsed: ParsedOptions, host: str, port: int, answer: HttpResponse | ConnectFailure | None
) -> tuple[int, str]:
    if answer is None:
        unknown = "; Unknown error" if context.dialect.has_centos_7_programs else ""
        return 6, f"Could not resolve host: {host}{unknown}"
    if answer is ConnectFailure.RESET:
        return 56, f"Recv failure: {answer}"
    if isinstance(answer, ConnectFailure):
        if context.dialect.has_centos_7_programs:
            return 7, f"Failed connect to {host}:{port}; {answer}"
        if context.machine.os.family == "debian":  # Since release 7.86, curl gives the time instead of the reason.
            elapsed_ms = _ARP_TIMEOUT_MS if answer is ConnectFailure.NO_ROUTE else 0
            return 7, f"Failed to connect to {host} port {port} after {elapsed_ms} ms: Couldn't connect to server"
        return 7, f"Failed to connect to {host} port {port}: {answer}"
    seconds = float(parsed.get_either("m", "max-time") or 60)
    context.wait(seconds)
    return 28, f"Operation timed out after {round(seconds * 1000)} milliseconds with 0 bytes received"


@command("wget")
def wget(context: MachineContext, arguments: list[str]) -> int:
    """Download a URL (``wget [-q] [-O FILE|-] URL``)."""
    long = ("quiet", "output-document=", "spider", "timeout=")
    parsed = getopt(
        "wget",
        arguments,
        "qO:P:T:",
        long,
        ignored="t= tries= no-check-certificate v no-verbose no-proxy",
        refused="S n",
    )
    if not parsed.operands:
        raise CommandUsageError("wget: missing URL\nUsage: wget [OPTION]... [URL]...")
    url = parsed.operands[0]
    quiet = parsed.has("q", "quiet")
    host, port, answer = _fetch(context, url)
    if answer is None or isinstance(answer, ConnectFailure) or not answer.status:
        if answer is None:
            reason = "unable to resolve host address"
        elif isinstance(answer, ConnectFailure):
            reason = str(answer)
        else:
            reason = "timed out"
        if reason == "timed out":
            context.wait(float(parsed.get_either("T", "timeout") or 60))
        if not quiet:
            context.err(f"wget: {host}:{port}: failed: {reason}.\n")
        return 4
    if answer.status >= 400:
        if not quiet:
            context.err(f"ERROR {answer.status}: {answer.reason}.\n")
        return 8
    _save(context, parsed, url, answer.body, quiet)
    return 0


def _save(context: MachineContext, parsed: ParsedOptions, url: str, body: str, quiet: bool) -> None:
    directory = parsed.get("P") + "/" if "P" in parsed else ""
    name = parsed.get_either("O", "output-document") or directory + _get_file_name(url)
    if "spider" in parsed:
        return
    if name == "-":
        context.out(body)
        return
    context.files.write(resolve_operand(context, name), body)
    if not quiet:
        context.err(f"'{name}' saved [{len(body.encode())}/{len(body.encode())}]\n")
