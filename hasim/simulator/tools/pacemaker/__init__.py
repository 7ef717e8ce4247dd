"""Pacemaker's command-line tools, with one module or package per program."""
