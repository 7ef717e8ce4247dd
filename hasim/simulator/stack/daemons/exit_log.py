"""The messages of daemons that lose their connection to another daemon, as recorded from Pacemaker 2.1.5."""

from collections.abc import Iterator

from hasim.simulator.stack.daemons.daemon_log import LogMessage

_CHANNELS = {"based": "cib_rw", "fenced": "stonith-ng", "execd": "lrmd", "schedulerd": "pengine"}
"""The name of the IPC channel of each daemon that has clients."""
_LOST_CIB = "Lost connection to the CIB manager, shutting down"
_LOST_CLUSTER = "Lost connection to cluster layer, shutting down"
_REACTIONS = {
    ("based", "corosync"): ("cib_cs_destroy", _LOST_CLUSTER),
    ("controld", "corosync"): ("crmd_cs_destroy", _LOST_CLUSTER),
    ("fenced", "based"): ("cib_connection_destroy", _LOST_CIB),
    ("attrd", "based"): ("attrd_cib_destroy_cb", _LOST_CIB),
    ("controld", "based"): ("crmd_cib_connection_destroy", _LOST_CIB),
    ("controld", "execd"): ("lrm_connection_destroy", "Connection to executor failed"),
    ("controld", "schedulerd"): ("handle_disconnect", "Connection to the scheduler failed"),
    ("controld", "fenced"): ("tengine_stonith_connection_destroy", "Fencing daemon connection failed"),
}
"""The logging function and critical message for each (client, server) pair whose connection is lost."""


def format_lost_connection(client: str, server: str, pid: int) -> Iterator[LogMessage]:
    """Yield the messages of the daemon with role ``client`` and process ID ``pid`` after ``server`` has ended."""
    if server in _CHANNELS:
        channel = "cib_shm" if (client, server) == ("controld", "based") else _CHANNELS[server]
        yield LogMessage("crm_ipc_read", f"Connection to {channel} IPC failed", "error")
        details = f"client={0x558231C60000 + 16 * pid:#x} condition=17"  # an arbitrary heap address
        yield LogMessage("mainloop_gio_callback", f"Connection to {channel} closed |{details}", "error")
    elif client == "based":
        yield LogMessage("pcmk_cpg_dispatch", "Connection to the CPG API failed: Library error (2)", "error")
    yield LogMessage(*_REACTIONS[client, server], "crit")


def format_recovery_exit(state: str, origin: str, signal: str = "I_ERROR") -> Iterator[LogMessage]:
    """Yield the messages of a controller in ``state`` that exits because the function ``origin`` reports an error."""
    severity = "error" if signal == "I_ERROR" else "warning"
    yield LogMessage("do_log", f"Input {signal} received in state {state} from {origin}", severity)
    yield LogMessage("do_recover", "Fast-tracking shutdown in response to errors", "warning")
    yield LogMessage("do_log", "Input I_TERMINATE received in state S_RECOVERY from do_recover", "error")
    yield LogMessage("crmd_fast_exit", "Could not recover from internal error", "error")
