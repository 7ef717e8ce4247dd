"""A connection to the kernel that sends each message at once.

Jupyter's own leaves the small ones to TCP, which may keep the second one for 40 ms until the first is acknowledged: so
long would a learner wait for the picture after every click.
"""

from __future__ import annotations

import asyncio

from jupyter_server.services.kernels.connection.channels import ZMQChannelsWebsocketConnection

OPTION = f"--ServerApp.kernel_websocket_connection_class={__name__}.NoDelayConnection"
"""What has a Jupyter server use it."""


class NoDelayConnection(ZMQChannelsWebsocketConnection):
    """Jupyter's connection without TCP's delay of small messages."""

    def connect(self) -> asyncio.Future[None] | None:
        """Handle a connection."""
        self.websocket_handler.set_nodelay(True)
        connected: asyncio.Future[None] | None = super().connect()
        return connected
