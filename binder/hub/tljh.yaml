# The Littlest JupyterHub: merge into /opt/tljh/config/config.yaml, then `sudo tljh-config reload`.
# Where the figures come from: docs/how-to/deploy.md

user_environment:
  default_app: jupyterlab

limits:
  memory: 1G # the server and five open lessons
  cpu: 1 # a kernel has no use for more

services:
  cull:
    enabled: true
    every: 120
    timeout: 3600 # nothing is lost: every input is in a file in the learner's home
