"""Random sessions on real nodes: `python -m scripts.real_nodes --help`.

`generator` makes sessions such as learners have, `hosts` starts real cluster nodes in namespaces of this machine,
`player` plays a session there and notes the state wherever it settled, `compare` plays the same in the simulation.
"""
