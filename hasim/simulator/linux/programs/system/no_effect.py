"""Administration programs that do not affect a simulated cluster. Each prints a notice and succeeds."""

from functools import partial
from itertools import pairwise

from hasim.core.cib import Unsupported
from hasim.simulator.linux.packages.executables import NO_EFFECT_PROGRAMS
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import program


def _report(name: str, context: ProgramContext, arguments: list[str]) -> int:
    return context.report_no_effect(name)


for _name in NO_EFFECT_PROGRAMS:
    program(_name)(partial(_report, _name))


@program("targetcli")
def targetcli(context: ProgramContext, arguments: list[str]) -> int:
    """Accept any targetcli command without effect, because the nodes already share their data disks."""
    return context.report_no_effect(kind="targetcli")


@program("openssl")
def openssl(context: ProgramContext, arguments: list[str]) -> int:
    """Write placeholders for the output files, as TLS is not simulated (``openssl req|x509|genrsa|dhparam ...``)."""
    paths = [path for option, path in pairwise(arguments) if option in ("-out", "-keyout")]
    if not paths or arguments[0] not in ("req", "x509", "genrsa", "genpkey", "dhparam"):
        raise Unsupported(" ".join(["openssl", *arguments[:1]]))
    for path in paths:
        try:
            context.files.write(context.resolve_path(path), "# A placeholder: hasim does not simulate TLS.\n")
        except OSError as error:
            return context.fail(f'Can\'t open "{path}" for writing, {error.strerror}')
    return context.report_no_effect(arguments[0], kind="openssl")
