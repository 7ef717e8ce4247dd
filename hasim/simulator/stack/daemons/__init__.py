"""Pacemaker's daemons: pacemakerd, CIB manager, attribute daemon, executor and controller."""
