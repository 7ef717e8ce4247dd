"""What happened in a session: the user's actions, the cluster's episodes, and the timeline.

================ ==========================================================
actions          What the user did
effects          What an input changed, from the worlds before and after it
episodes         What set the cluster off, and what it did
state_sampling   What is down at a moment
outage_phases    Where the downtime went
timeline_builder All of these as one `Timeline`
================ ==========================================================
"""
