"""The simulated machines, on which the commands of a real cluster run.

======= ==========================================================================================
tools   The programs that an administrator types: crm, pcs, crm_mon, and the others
stack   The daemons of Corosync and Pacemaker, and the agents. They ask `hasim.core` what to do.
linux   A machine with files, processes, services, packages, a network, and a shell
engine  The simulated clock and the event queue
======= ==========================================================================================

Each package imports only from those below it.
"""
