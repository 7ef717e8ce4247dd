"""Pacemaker Remote: nodes without Corosync, on which the controller of a cluster node has operations run.

* :mod:`~hasim.pacemaker.remote.router_node`: whose controller serves a node
* :mod:`~hasim.pacemaker.remote.daemon`: pacemaker-remoted, the only daemon of such a node
* :mod:`~hasim.pacemaker.remote.connection`: a controller's connection to it: made, lost, handed over, closed
* :mod:`~hasim.pacemaker.remote.agent`: the agent ``ocf:pacemaker:remote``, whose resource is the connection
* :mod:`~hasim.pacemaker.remote.guest`: guest nodes and bundles' containers, machines that run as a process of a host
"""
