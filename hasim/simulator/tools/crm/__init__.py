"""The `crm` program (crmsh), which runs a command, a file of commands (``-f``) or standard input.

The syntax of ``crm configure`` statements is implemented in `hasim.simulator.tools.crm.language`.
"""
