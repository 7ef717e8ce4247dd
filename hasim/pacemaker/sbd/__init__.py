"""SBD: nodes that reset themselves, because of a message on a shared disk or because they have lost the cluster.

* :mod:`~hasim.pacemaker.sbd.disk`: the shared disks, with a slot for the messages to each node
* :mod:`~hasim.pacemaker.sbd.state`: the settings of sbd, and what the running daemon holds in memory
* :mod:`~hasim.pacemaker.sbd.daemon`: how sbd starts and ends
* :mod:`~hasim.pacemaker.sbd.inquisitor`: what sbd checks once a second before it feeds the watchdog
* :mod:`~hasim.pacemaker.sbd.watchdog_checks`: what Pacemaker requires of sbd if ``stonith-watchdog-timeout`` is set
"""
