"""Compiled lessons, their notebooks and checkpoints, and the lookup of activities by id.

============ =============================================================
checkpoints  The recorded inputs of each cell
continuation Whether a cell continues on the learner's cluster
differences  What differs from the checkpoint, in words
obstacles    Earlier harm that blocks a later step
cell_parser  A cell as a call with literal arguments, without executing it
graded_work  A lesson's graded ids, and those renamed or withdrawn
previews     The outputs that are stored in the repository
updates      The merge of a learner's notebook with the installed text
============ =============================================================
"""
