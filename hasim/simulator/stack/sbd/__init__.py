"""SBD, which resets a node when it receives a message on a shared disk or loses contact with the cluster.

* :mod:`~hasim.simulator.stack.sbd.disk`: the shared disks, with one message slot per node
* :mod:`~hasim.simulator.stack.sbd.state`: the daemon's settings and in-memory state
* :mod:`~hasim.simulator.stack.sbd.daemon`: daemon startup and exit
* :mod:`~hasim.simulator.stack.sbd.inquisitor`: the health checks that run once a second before the watchdog is fed
* :mod:`~hasim.simulator.stack.sbd.watchdog_checks`: Pacemaker's requirements when ``stonith-watchdog-timeout`` is set
"""
