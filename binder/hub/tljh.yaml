# The Littlest JupyterHub: merge into /opt/tljh/config/config.yaml, then `sudo tljh-config reload`.
# docs/how-to/deploy.md explains these values.

user_environment:
  default_app: jupyterlab

limits:
  memory: 1G # the server and five open lessons
  cpu: 1 # a kernel uses at most one core

services:
  cull:
    enabled: true
    every: 120
    timeout: 3600 # sessions are saved automatically in the learner's home directory
