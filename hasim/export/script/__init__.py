"""Export a simulated cluster as a shell script that builds it on real machines.

The script is computed from the final state of the cluster, not from the commands that led to it. `hosts` compares the
machines with newly installed ones, `configuration` translates the CIB, and `layout` puts the parts together.
"""

from hasim.export.script.layout import FILE_NAME, ClusterScript, NothingToExportError, export_script

__all__ = ["FILE_NAME", "ClusterScript", "NothingToExportError", "export_script"]
