"""Tests for the kernel WebSocket connection that sets TCP_NODELAY."""

from typing import Any

import pytest
from jupyter_server.serverapp import ServerApp

from hasim.cli import _nodelay


def test_option_sets_websocket_connection_class() -> None:
    server = ServerApp()
    server.parse_command_line([_nodelay.OPTION])
    assert server.config.ServerApp.kernel_websocket_connection_class == f"{_nodelay.__name__}.NoDelayConnection"


def test_nodelay_is_set_before_connecting(monkeypatch: pytest.MonkeyPatch) -> None:
    calls: list[Any] = []

    class Handler:
        def set_nodelay(self, value: bool) -> None:
            calls.append(value)

    monkeypatch.setattr(_nodelay.ZMQChannelsWebsocketConnection, "connect", lambda self: calls.append("connected"))
    connection = _nodelay.NoDelayConnection.__new__(_nodelay.NoDelayConnection)
    monkeypatch.setattr(_nodelay.NoDelayConnection, "websocket_handler", Handler())
    _nodelay.NoDelayConnection.connect(connection)
    assert calls == [True, "connected"]
