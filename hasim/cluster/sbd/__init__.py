"""SBD: nodes that reset themselves, because of a message on a shared disk or because they have lost the cluster.

* :mod:`~hasim.cluster.sbd.disk`: the shared disks, with a slot for the messages to each node
* :mod:`~hasim.cluster.sbd.state`: the settings of sbd, and what the running daemon holds in memory
* :mod:`~hasim.cluster.sbd.daemon`: how sbd starts and ends
* :mod:`~hasim.cluster.sbd.inquisitor`: what sbd checks once a second before it feeds the watchdog
* :mod:`~hasim.cluster.sbd.watchdog_checks`: what Pacemaker requires of sbd if ``stonith-watchdog-timeout`` is set
"""
