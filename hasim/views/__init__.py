"""Typed view models and networkx graphs that every renderer reads. This package does not import matplotlib.

================ =================================================================
cluster_builder  `ClusterView`, which the diagram, the plots, and the reports read
diagram          The data of the diagram
captions         The text above it, as claims that tests can check
animation        The frames of a step
timeline_blocks  A block for each service that failed or was down
timeline_columns The steps that share a column, and their labels
timeline_scale   The time scale that all rows share
comparison       The text of What if?
================ =================================================================
"""
