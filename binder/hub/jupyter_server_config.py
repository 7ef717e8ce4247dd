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
