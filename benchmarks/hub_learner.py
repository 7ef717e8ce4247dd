"""A simulated browser that logs in to a JupyterHub, opens a lesson, runs its cells, and clicks buttons.

As in JupyterLab, all requests go to the hub's public URL: the login form, the spawn page, JupyterLab's page and
scripts, the REST calls, and the kernel's WebSocket.
"""

import asyncio
import json
import re
import time
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any
from uuid import uuid4

import httpx
from jupyter_server.services.kernels.connection.base import deserialize_msg_from_ws_v1, serialize_msg_to_ws_v1
from tornado.httpclient import HTTPRequest
from tornado.websocket import WebSocketClientConnection, websocket_connect

TIMEOUT_SECONDS = 240.0
"""The time after which a request counts as failed."""
PROTOCOL = "v1.kernel.websocket.jupyter.org"
MAX_MESSAGE_BYTES = 64 * 2**20
NAVIGATE = {"Sec-Fetch-Mode": "navigate", "Sec-Fetch-Site": "same-origin"}
FETCH = {"Sec-Fetch-Mode": "cors", "Sec-Fetch-Site": "same-origin"}
LESSON = "hasim-lessons/en/01-failover.ipynb"


class LearnerError(Exception):
    """An error that would be visible to a learner."""


@dataclass(frozen=True, slots=True)
class KernelMessage:
    """A kernel message with its type, content, and arrival time (`time.perf_counter`)."""

    kind: str
    content: dict[str, Any]
    received_at: float


@dataclass(slots=True)
class KernelConnection:
    """A connection to one kernel. `widgets` maps comm IDs to widget states, oldest first."""

    socket: WebSocketClientConnection
    session: str
    widgets: dict[str, dict[str, Any]] = field(default_factory=dict)
    closed: bool = False
    _inboxes: dict[str, asyncio.Queue[KernelMessage]] = field(default_factory=dict)

    async def listen(self) -> None:
        """Receive messages until the connection is closed."""
        while (data := await self.socket.read_message()) is not None:
            _, parts = deserialize_msg_from_ws_v1(data)
            header, parent, _, content = (json.loads(part) for part in parts[:4])
            message = KernelMessage(header["msg_type"], content, time.perf_counter())
            self._track_widgets(message)
            if (inbox := self._inboxes.get(parent.get("msg_id", ""))) is not None:
                inbox.put_nowait(message)
        self.closed = True
        for inbox in self._inboxes.values():
            inbox.put_nowait(KernelMessage("closed", {}, time.perf_counter()))

    def _track_widgets(self, message: KernelMessage) -> None:
        comm, data = message.content.get("comm_id"), message.content.get("data") or {}
        if message.kind == "comm_open" and message.content.get("target_name") == "jupyter.widget":
            self.widgets[str(comm)] = dict(data.get("state", {}))
        elif message.kind == "comm_msg" and data.get("method") == "update" and comm in self.widgets:
            self.widgets[comm].update(data.get("state", {}))

    async def request(
        self, kind: str, content: dict[str, Any], *, metadata: dict[str, Any], reply_type: str
    ) -> list[KernelMessage]:
        """Send a request on the shell channel, and return all resulting messages up to the idle status.

        If `reply_type` is not empty, also wait for a message of that type.
        """
        if self.closed:
            raise LearnerError("the connection to the kernel was closed")
        header = {"msg_id": uuid4().hex, "msg_type": kind, "username": "", "session": self.session, "version": "5.3"}
        header["date"] = datetime.now(UTC).isoformat()
        message = {"header": header, "parent_header": {}, "metadata": metadata, "content": content}
        inbox = self._inboxes[header["msg_id"]] = asyncio.Queue()
        data = serialize_msg_to_ws_v1(message, "shell", pack=lambda part: json.dumps(part).encode())
        await self.socket.write_message(data, binary=True)
        messages: list[KernelMessage] = []
        idle = False
        has_reply = not reply_type
        while not (idle and has_reply):
            messages.append(await asyncio.wait_for(inbox.get(), TIMEOUT_SECONDS))
            if messages[-1].kind == "closed":
                raise LearnerError("the connection to the kernel was closed")
            idle = idle or (messages[-1].kind == "status" and messages[-1].content["execution_state"] == "idle")
            has_reply = has_reply or messages[-1].kind == reply_type
        del self._inboxes[header["msg_id"]]
        return messages

    async def run(self, code: str, cell: str) -> list[KernelMessage]:
        """Run a cell, and raise LearnerError if it fails."""
        content = {"code": code, "silent": False, "store_history": True, "user_expressions": {}, "allow_stdin": True}
        messages = await self.request("execute_request", content, metadata={"cellId": cell}, reply_type="execute_reply")
        for message in messages:
            if message.kind == "error":
                raise LearnerError(f"cell {cell}: {message.content['ename']}: {message.content['evalue']}")
        return messages

    def find_button(self, css_class: str) -> str:
        """Return the comm ID of the newest enabled button that has the given CSS class."""
        for comm, state in reversed(self.widgets.items()):
            if css_class in state.get("_dom_classes", ()) and not state.get("disabled"):
                return comm
        raise LearnerError(f"no enabled button has the class {css_class}")

    async def click(self, css_class: str) -> float:
        """Click a button, and return the number of seconds until the last view update arrives."""
        content = {"comm_id": self.find_button(css_class), "data": {"method": "custom", "content": {"event": "click"}}}
        start = time.perf_counter()
        messages = await self.request("comm_msg", content, metadata={}, reply_type="")
        states = [(each, (each.content.get("data") or {}).get("state", {})) for each in messages]
        updates = [(message, state["view_data"]) for message, state in states if "view_data" in state]
        if not updates:
            raise LearnerError(f"nothing changed after a click on {css_class}")
        message, view_data = updates[-1]
        if view_data["placeholder"] or any('role="alert"' in str(state.get("value", "")) for _, state in states):
            raise LearnerError(f"a click on {css_class} caused an error")
        return message.received_at - start


class SimulatedLearner:
    """One learner on a hub. Each method is a step whose latency is measured."""

    def __init__(self, address: str, name: str) -> None:
        self.name = name
        self._address = address
        limits = httpx.Limits(max_connections=6)  # Browsers open at most six connections per host.
        self._http = httpx.AsyncClient(base_url=address, follow_redirects=True, timeout=TIMEOUT_SECONDS, limits=limits)
        self._listener: asyncio.Task[None] | None = None
        self.kernel: KernelConnection
        self.cells: list[tuple[str, str]] = []
        """The ID and source of each code cell in the lesson."""

    @property
    def _user_path(self) -> str:
        return f"/user/{self.name}"

    async def log_in(self) -> None:
        """Log in with the hub's form."""
        await self._get_page("/hub/login")
        form = {"username": self.name, "password": "any", "_xsrf": self._get_xsrf_token("/hub/")}
        response = await self._http.post("/hub/login?next=/hub/home", data=form, headers=NAVIGATE)
        if response.status_code != 200 or "login" in response.url.path:
            raise LearnerError(f"could not log in: {response.status_code}")

    async def start_server(self) -> None:
        """Ask the hub for a server and wait until it is ready."""
        await self._get_page("/hub/spawn")
        progress = f"/hub/api/users/{self.name}/server/progress?_xsrf={self._get_xsrf_token('/hub/')}"
        async with self._http.stream("GET", progress, headers=FETCH) as events:
            async for line in events.aiter_lines():
                event = json.loads(line.removeprefix("data:")) if line.startswith("data:") else {}
                if event.get("failed"):
                    raise LearnerError(f"the server did not start: {event.get('message')}")
                if event.get("ready"):
                    return
        raise LearnerError("the server's progress ended before it was ready")

    async def open_lab(self) -> None:
        """Load JupyterLab's page for the lesson, its scripts, and the lesson itself."""
        page = await self._get_page(f"{self._user_path}/lab/tree/{LESSON}")
        if "jupyter-config-data" not in page.text:
            raise LearnerError(f"expected a JupyterLab page: {page.url}")
        for script in re.findall(r'<script[^>]* src="([^"]+)"', page.text):
            await self._get_page(script)
        lesson = (await self._call_api("GET", f"contents/{LESSON}")).json()["content"]
        cells = [cell for cell in lesson["cells"] if cell["cell_type"] == "code"]
        self.cells = [(cell["id"], cell["source"]) for cell in cells]

    async def start_kernel(self) -> None:
        """Start the lesson's kernel and wait for its first reply."""
        body = {"path": LESSON, "name": LESSON, "type": "notebook", "kernel": {"name": "python3"}}
        kernel_id = (await self._call_api("POST", "sessions", json=body)).json()["kernel"]["id"]
        session_id = uuid4().hex
        channels = self._http.build_request(
            "GET", f"{self._user_path}/api/kernels/{kernel_id}/channels?session_id={session_id}"
        )
        headers = {"Cookie": channels.headers["cookie"], "Origin": self._address, "Sec-Fetch-Mode": "websocket"}
        url = str(channels.url).replace("http", "ws", 1)
        request = HTTPRequest(url, headers=headers, connect_timeout=TIMEOUT_SECONDS, request_timeout=TIMEOUT_SECONDS)
        socket = await websocket_connect(request, subprotocols=[PROTOCOL], max_message_size=MAX_MESSAGE_BYTES)
        self.kernel = KernelConnection(socket, session_id)
        self._listener = asyncio.create_task(self.kernel.listen())
        await self.kernel.request("kernel_info_request", {}, metadata={}, reply_type="kernel_info_reply")

    async def run_cells(self, cells: list[tuple[str, str]]) -> None:
        """Run cells in order, without pauses."""
        for cell, source in cells:
            await self.kernel.run(source, cell)

    async def stop_server(self) -> None:
        """Stop the server as the hub's control panel does, and wait until it has exited."""
        path, headers = f"/hub/api/users/{self.name}", FETCH | {"X-XSRFToken": self._get_xsrf_token("/hub/")}
        (await self._http.delete(f"{path}/server", headers=headers)).raise_for_status()
        while (await self._http.get(path, headers=headers)).json()["servers"]:
            await asyncio.sleep(0.2)

    async def disconnect(self) -> None:
        """Close the connections; the server keeps running."""
        if self._listener is not None:
            self.kernel.socket.close()
            await self._listener
        await self._http.aclose()

    async def _get_page(self, path: str) -> httpx.Response:
        response = await self._http.get(path, headers=NAVIGATE)
        response.raise_for_status()
        return response

    async def _call_api(self, method: str, path: str, **kwargs: Any) -> httpx.Response:
        headers = FETCH | {"X-XSRFToken": self._get_xsrf_token(f"{self._user_path}/")}
        response = await self._http.request(method, f"{self._user_path}/api/{path}", headers=headers, **kwargs)
        response.raise_for_status()
        return response

    def _get_xsrf_token(self, path: str) -> str:
        """Return the XSRF token that the server has set for the given cookie path."""
        tokens = [cookie.value for cookie in self._http.cookies.jar if (cookie.name, cookie.path) == ("_xsrf", path)]
        return tokens[-1] or "" if tokens else ""
