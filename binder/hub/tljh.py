"""Configuration for The Littlest JupyterHub.

Copy this file to /opt/tljh/config/jupyterhub_config.d/hasim.py, and then run `sudo tljh-config reload`.
"""

c = get_config()  # type: ignore[name-defined]  # noqa: F821

# All servers of a class start at the same time, so allow more than the default of one minute.
c.Spawner.start_timeout = c.Spawner.http_timeout = 300
c.Spawner.default_url = "/lab/tree/hasim-lessons/en/01-failover.ipynb"
