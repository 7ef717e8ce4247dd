"""The replay log: inputs, their application to a world, scenarios, and the session file format.

========= =============================================================
replay    `Replay`, which extends `step_log` (new steps) and `undo`
accessor  ``session.replay``, the machinery for tools
log       Inputs, verbs, and the step that applies an input
scenarios The initial worlds, and the fixed order of the event handlers
history   What happened
editing   Changes of settings, now or in an alternative
terminal  An interactive shell on a node
files     Stored sessions
editions  The edition of the rules by which an attempt is judged
========= =============================================================
"""
