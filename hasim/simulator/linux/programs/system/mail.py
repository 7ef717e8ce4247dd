"""The ``mail`` command, which delivers messages to a local spool file."""

from hasim.core.cib import Unsupported
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import command, getopt

SPOOL = "/var/spool/mail"


@command("mail", "mailx")
def mail(context: MachineContext, arguments: list[str]) -> int:
    """Send standard input (``mail -s SUBJECT ADDRESS...``). Read mail with `cat /var/spool/mail/ADDRESS`."""
    parsed = getopt("mail", arguments, "s:", (), ignored="r= S= E n v")
    if not parsed.operands:
        raise Unsupported("reading messages with mail (see /var/spool/mail)")
    for address in parsed.operands:
        head = f"From root@{context.node}\nTo: {address}\nSubject: {parsed.get('s')}\n\n"
        machine = context.machine
        folder = (
            machine if machine.files.is_dir(SPOOL) else machine.with_file(f"{SPOOL}/{address}", "", now=context.now)
        )
        context.sim.machines[context.node] = folder.append_to_file(
            f"{SPOOL}/{address}", f"{head}{context.stdin}\n", now=context.now
        )
        syslog(context.sim, context.node, "postfix/local", f"to=<{address}>, status=sent (delivered to mailbox)")
    return 0
