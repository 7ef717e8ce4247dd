"""SBD, which resets a node when it receives a message on a shared disk or loses contact with the cluster.

* :mod:`~hasim.cluster.sbd.disk`: the shared disks, with one message slot per node
* :mod:`~hasim.cluster.sbd.state`: the daemon's settings and in-memory state
* :mod:`~hasim.cluster.sbd.daemon`: daemon startup and exit
* :mod:`~hasim.cluster.sbd.inquisitor`: the health checks that run once a second before the watchdog is fed
* :mod:`~hasim.cluster.sbd.watchdog_checks`: Pacemaker's requirements when ``stonith-watchdog-timeout`` is set
"""
