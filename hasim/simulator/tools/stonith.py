"""The cluster-glue ``stonith`` tool, which lists the fencing plugins."""

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.tools.crm.language.agents import FENCING_PARAMETERS, get_agent, list_agent_names


@program("stonith")
def stonith(context: ProgramContext, arguments: list[str]) -> int:
    """List the plugins (``-L``) or a plugin's parameters (``-t TYPE -n``)."""
    agents = [name.removeprefix("stonith:") for name in list_agent_names() if name.startswith("stonith:")]
    plugins = sorted(name for name in agents if not name.startswith("fence_"))
    if arguments == ["-L"]:
        context.out("".join(f"{name}\n" for name in plugins))
        return 0
    words = [word for word in arguments if word != "-n"]
    if "-n" not in arguments or len(words) != 2 or words[0] != "-t":
        raise Unsupported(f"stonith {' '.join(arguments)}; use stonith_admin")
    metadata = get_agent(f"stonith:{words[1]}") if words[1] in plugins else None
    if metadata is None:
        return context.fail(f"Invalid device type: '{words[1]}'")
    context.out("".join(f"{name}  " for name in metadata.parameters if name not in FENCING_PARAMETERS) + "\n")
    return 0
