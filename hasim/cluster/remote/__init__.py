"""Pacemaker Remote: nodes without Corosync, on which the controller of a cluster node has operations run.

* :mod:`~hasim.cluster.remote.router_node`: whose controller serves a node
* :mod:`~hasim.cluster.remote.daemon`: pacemaker-remoted, the only daemon of such a node
* :mod:`~hasim.cluster.remote.connection`: a controller's connection to it: made, lost, handed over, closed
* :mod:`~hasim.cluster.remote.agent`: the agent ``ocf:pacemaker:remote``, whose resource is the connection
* :mod:`~hasim.cluster.remote.guest`: guest nodes and bundles' containers, machines that run as a process of a host
"""
