"""Build the JupyterLite site for tests, and serve it while recording requests to other servers."""

import functools
import hashlib
import json
import shutil
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from zipfile import ZipFile

REPORT_PATH = "/csp-report"
LOCAL_SOURCES = "'self' 'unsafe-inline' 'unsafe-eval' blob: data:"
POLICY = f"default-src {LOCAL_SOURCES}; report-uri {REPORT_PATH}"
"""The content security policy that makes the page and its workers report external requests."""
LOCK = "static/pyodide/pyodide-lock.json"
STUBS = "stub-wheels"
RUN_CELL = """async (source) => {
  const app = window.jupyterapp, notebook = app.shell.currentWidget.content;
  notebook.model.sharedModel.insertCell(0, {cell_type: 'code', source});
  notebook.deselectAll();
  notebook.activeCellIndex = 0;
  const cell = notebook.activeCell;
  await notebook.scrollToItem(0);
  await app.commands.execute('notebook:run-cell');
  return cell.model.outputs.toJSON();
}"""


def run_cell(page: Any, source: str) -> dict[str, Any]:
    """Run a new cell at the top of the open notebook and return its outputs by MIME type. The cell must not raise."""
    outputs = page.evaluate(RUN_CELL, source)
    assert [output for output in outputs if output["output_type"] == "error"] == []
    return {mime: data for output in outputs for mime, data in output.get("data", {}).items()}


def read_remote_packages(folder: Path) -> dict[str, str]:
    """Return the URL of each package that the site does not serve itself."""
    packages = json.loads((folder / LOCK).read_text(encoding="utf-8"))["packages"]
    return {name: package["file_name"] for name, package in packages.items() if "://" in package["file_name"]}


def copy_with_stubs(folder: Path, target: Path) -> Path:
    """Copy the site, replacing each remote package with a local wheel that contains empty modules."""
    shutil.copytree(folder, target)
    lock = json.loads((target / LOCK).read_text(encoding="utf-8"))
    stubs = (target / LOCK).with_name(STUBS)
    stubs.mkdir()
    for name in read_remote_packages(folder):
        package, stem = lock["packages"][name], f"{name.replace('-', '_')}-0"
        path = stubs / f"{stem}-py3-none-any.whl"
        with ZipFile(path, "w") as wheel:
            wheel.writestr(f"{stem}.dist-info/METADATA", f"Name: {name}\nVersion: 0\n")
            for module in package["imports"]:
                wheel.writestr(f"{module}/__init__.py", "")
        package.update(file_name=f"{STUBS}/{path.name}", sha256=hashlib.sha256(path.read_bytes()).hexdigest())
    (target / LOCK).write_text(json.dumps(lock), encoding="utf-8")
    return target


@dataclass(slots=True)
class ServedSite:
    """A running site, with its URL, the files that it has served, and any requests made to other servers."""

    address: str = ""
    sent: list[Path] = field(default_factory=list)
    external_requests: list[str] = field(default_factory=list)
    reported: threading.Semaphore = field(default_factory=lambda: threading.Semaphore(0))
    isolated: bool = True
    stub_requested: threading.Event = field(default_factory=threading.Event)
    stubs_released: threading.Event = field(default_factory=threading.Event)


class _Handler(SimpleHTTPRequestHandler):
    def __init__(self, site: ServedSite, *args: Any, **kwargs: Any) -> None:
        self._site = site
        super().__init__(*args, **kwargs)

    def end_headers(self) -> None:
        if self._site.isolated:
            self.send_header("Content-Security-Policy", POLICY)
        super().end_headers()

    def copyfile(self, source: Any, outputfile: Any) -> None:
        if hasattr(source, "name"):
            self._site.sent.append(Path(source.name))
        super().copyfile(source, outputfile)

    def do_GET(self) -> None:
        if STUBS in self.path:
            self._site.stub_requested.set()
            self._site.stubs_released.wait()
        super().do_GET()

    def do_POST(self) -> None:
        report = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self._site.external_requests.append(str(report.get("csp-report", {}).get("blocked-uri", report)))
        self._site.reported.release()
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_: object) -> None:
        """Suppress request logging."""


class _Server(ThreadingHTTPServer):
    def handle_error(self, *_: object) -> None:
        """Ignore errors, as a browser may disconnect in the middle of a response."""


@contextmanager
def serve_site(folder: Path, *, isolated: bool = True) -> Iterator[ServedSite]:
    """Serve the site on loopback; if `isolated`, block and record its requests to other servers."""
    site = ServedSite(isolated=isolated)
    with _Server(("127.0.0.1", 0), functools.partial(_Handler, site, directory=str(folder))) as server:
        site.address = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield site
        finally:
            site.stubs_released.set()
            server.shutdown()
