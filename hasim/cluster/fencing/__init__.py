"""Fencing: making sure that a failed node is off before its resources are started elsewhere.

* :mod:`~hasim.cluster.fencing.hardware`: power switch, hypervisor and BMCs, as hosts on the network
* :mod:`~hasim.cluster.fencing.agents`: what fence agents do with this hardware
* :mod:`~hasim.cluster.fencing.catalog`: what each known agent needs and does
* :mod:`~hasim.cluster.fencing.stubs`: replacements for the agents without simulated hardware
* :mod:`~hasim.cluster.fencing.devices`: the configured fence devices, their targets, and which node uses which
* :mod:`~hasim.cluster.fencing.state`: the fencer's in-memory state
* :mod:`~hasim.cluster.fencing.operation`: a fencing operation from its request to its result
* :mod:`~hasim.cluster.fencing.fence_action`: how the DC requests fencing, and how it uses the result
* :mod:`~hasim.cluster.fencing.daemon`: the fencer as a process
"""
