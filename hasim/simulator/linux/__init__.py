"""A simulated Linux machine: files, processes, services, packages, network, shell and programs.

This package has no cluster logic. From `hasim.core.cib` it uses only `Dialect`, the exception for unsupported
features, and the cluster connection protocol, which it passes on to programs.
"""
