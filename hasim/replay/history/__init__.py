"""What happened in a session: the user's actions, the cluster's episodes, and the timeline.

================ ==========================================================
actions          What the user did
step_effects     What an input changed, as `effects.Effect` objects
*_effects        Its parts: faults, machines, and the configuration
episodes         What set the cluster off, and what it did
state_sampling   What is down at a moment
outage_phases    Where the downtime went
timeline_builder All of these as one `Timeline`
================ ==========================================================
"""
