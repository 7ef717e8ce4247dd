"""A parser and interpreter for a subset of bash.

:mod:`parser` turns a command line into the nodes of :mod:`syntax_tree`, :mod:`expansion` expands words into
arguments, and :mod:`interpreter` runs the tree with the machine's programs.
"""
