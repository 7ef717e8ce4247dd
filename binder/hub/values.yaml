# Zero to JupyterHub: helm upgrade --install hub jupyterhub/jupyterhub --values values.yaml
# docs/how-to/deploy.md explains these values.

singleuser:
  image:
    name: registry.example/hasim # replace with your image, built with repo2docker or from binder/Containerfile
    tag: "0.4.0"
  defaultUrl: /lab/tree/hasim-lessons/en/01-failover.ipynb
  startTimeout: 300
  memory:
    guarantee: 384M # one open lesson
    limit: 1G # five open lessons
  cpu:
    guarantee: 0.1 # ten learners per core
    limit: 1 # a kernel uses at most one core
  storage:
    capacity: 1Gi
  extraFiles:
    hasim: # an exact copy of binder/hub/jupyter_server_config.py
      mountPath: /usr/local/etc/jupyter/jupyter_server_config.py
      stringData: |
        """Jupyter Server configuration for each learner's server, shared by all hub deployments.

        On The Littlest JupyterHub, install it in /opt/tljh/user/etc/jupyter/. In a container, use /usr/local/etc/jupyter/.
        """

        from hasim.course.lessons.notebooks import copy_lessons, get_learner_folder

        c = get_config()  # type: ignore[name-defined]  # noqa: F821

        # Cull the kernels of closed notebooks to free memory. The Board can resume the session from its autosave file.
        c.MappingKernelManager.cull_idle_timeout = 1200
        c.MappingKernelManager.cull_interval = 120
        c.MappingKernelManager.cull_connected = False

        # Copy the lessons to HASIM_LESSONS or ~/hasim-lessons, keeping the learner's work.
        # This comes last, so that the settings above also apply if the disk is full.
        for name, error in copy_lessons(get_learner_folder()).failed.items():
            print(f"Cannot update {name}: {error}")

cull:
  enabled: true
  every: 300
  timeout: 3600 # sessions are saved automatically in the learner's home directory

# Pull the image in advance and, with an autoscaler, reserve capacity for ten more learners.
prePuller:
  hook:
    enabled: true
  continuous:
    enabled: true
scheduling:
  podPriority:
    enabled: true
  userPlaceholder:
    enabled: true
    replicas: 10
