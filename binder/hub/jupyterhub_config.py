"""Insecure local JupyterHub configuration for `benchmarks/hub.py`. Do not use it for a real class.

It accepts any login, runs all servers as one system user, and shuts down after a timeout. For a real class, see
`tljh.yaml` and `values.yaml`.

It reads HASIM_HUB_DIR (working directory), HASIM_HUB_PORTS (public, hub, and proxy ports), HASIM_HUB_PROXY (proxy
command), and HASIM_HUB_SECONDS (timeout) from the environment.
"""

import os
import signal
import sys
import threading
from pathlib import Path

c = get_config()  # type: ignore[name-defined]  # noqa: F821

folder = Path(os.environ["HASIM_HUB_DIR"])
public, hub, proxy = os.environ["HASIM_HUB_PORTS"].split(",")
seconds = float(os.environ.get("HASIM_HUB_SECONDS", "1800"))

c.JupyterHub.bind_url = f"http://127.0.0.1:{public}"
c.JupyterHub.hub_bind_url = f"http://127.0.0.1:{hub}"
c.JupyterHub.db_url = f"sqlite:///{folder / 'hub.sqlite'}"
c.JupyterHub.cookie_secret_file = str(folder / "cookie_secret")
c.JupyterHub.cleanup_servers = True
c.ConfigurableHTTPProxy.api_url = f"http://127.0.0.1:{proxy}"
c.ConfigurableHTTPProxy.command = [os.environ.get("HASIM_HUB_PROXY", "configurable-http-proxy")]
c.ConfigurableHTTPProxy.pid_file = str(folder / "proxy.pid")

c.JupyterHub.authenticator_class = "dummy"
c.Authenticator.allow_all = True

# All servers start at the same time, so the last one can take minutes on a small machine.
c.JupyterHub.spawner_class = "simple"
c.JupyterHub.concurrent_spawn_limit = 100
c.Spawner.start_timeout = c.Spawner.http_timeout = 300
c.Spawner.cmd = [sys.executable, "-m", "jupyterhub.singleuser"]
c.Spawner.default_url = "/lab/tree/hasim-lessons/en/01-failover.ipynb"
c.Spawner.environment = {"JUPYTER_CONFIG_PATH": str(Path(__file__).parent)}
c.Spawner.env_keep = ["PATH", "PYTHONPATH", "LANG", "LC_ALL"]
c.SimpleLocalProcessSpawner.home_dir_template = str(folder / "home" / "{username}")

# Shut down orphaned servers automatically.
c.Spawner.args = ["--ServerApp.ip=127.0.0.1", f"--ServerApp.shutdown_no_activity_timeout={seconds:.0f}"]
if getattr(os, "geteuid", lambda: 1)() == 0:
    c.Spawner.args += ["--allow-root"]

timer = threading.Timer(seconds, os.kill, (os.getpid(), signal.SIGTERM))
timer.daemon = True
timer.start()
