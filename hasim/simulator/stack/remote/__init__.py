"""Pacemaker Remote nodes, which run operations for a cluster node's controller and do not run Corosync.

* :mod:`~hasim.simulator.stack.remote.router_node`: finds the cluster node that manages a remote node
* :mod:`~hasim.simulator.stack.remote.daemon`: pacemaker-remoted, the only cluster daemon on a remote node
* :mod:`~hasim.simulator.stack.remote.connection`: the life cycle of a controller's connection to a remote node
* :mod:`~hasim.simulator.stack.remote.agent`: the agent ``ocf:pacemaker:remote``, which manages the connection
* :mod:`~hasim.simulator.stack.remote.guest`: guest nodes and bundle containers, which run as processes on a host
"""
