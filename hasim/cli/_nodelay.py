"""A kernel websocket with ``TCP_NODELAY``.

Without it, Nagle's algorithm and delayed acknowledgments add up to 40 ms to the response to every click.
"""

import asyncio

from jupyter_server.services.kernels.connection.channels import ZMQChannelsWebsocketConnection

OPTION = f"--ServerApp.kernel_websocket_connection_class={__name__}.NoDelayConnection"
"""The command-line option that makes a Jupyter server use this connection class."""


class NoDelayConnection(ZMQChannelsWebsocketConnection):
    """Jupyter's kernel connection with Nagle's algorithm disabled."""

    def connect(self) -> asyncio.Future[None] | None:
        """Handle a connection."""
        self.websocket_handler.set_nodelay(True)
        connected: asyncio.Future[None] | None = super().connect()
        return connected
