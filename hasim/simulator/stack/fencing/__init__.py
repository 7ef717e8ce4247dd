"""Fencing: making sure that a failed node is off before its resources are started elsewhere.

* :mod:`~hasim.simulator.stack.fencing.hardware`: power switch, hypervisor and BMCs, as hosts on the network
* :mod:`~hasim.simulator.stack.fencing.agents`: what fence agents do with this hardware
* :mod:`~hasim.simulator.stack.fencing.catalog`: what each known agent needs and does
* :mod:`~hasim.simulator.stack.fencing.stubs`: replacements for the agents without simulated hardware
* :mod:`~hasim.simulator.stack.fencing.devices`: the configured fence devices, their targets, and which node uses which
* :mod:`~hasim.simulator.stack.fencing.state`: the fencer's in-memory state
* :mod:`~hasim.simulator.stack.fencing.operation`: a fencing operation from its request to its result
* :mod:`~hasim.simulator.stack.fencing.fence_action`: how the DC requests fencing, and how it uses the result
* :mod:`~hasim.simulator.stack.fencing.daemon`: the fencer as a process
"""
