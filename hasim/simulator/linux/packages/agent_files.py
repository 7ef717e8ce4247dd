"""The files of OCF resource agents.

A packaged agent is a short script that calls hasim's model of it. The cluster calls the model directly unless the file
has been changed. Any other file is run as a shell script.
"""

from hasim.simulator.linux.filesystem import FileSystem, FileType
from hasim.util.caching import cache_by_value

OCF_ROOT = "/usr/lib/ocf"
AGENT_DIRECTORY = f"{OCF_ROOT}/resource.d"
MODEL_RUNNER = "/usr/libexec/hasim-agent"
"""The program that runs hasim's Python model of an agent."""


def format_model_call(provider: str, type_: str) -> str:
    """Return the shell command that runs the model of an agent."""
    return f'{MODEL_RUNNER} ocf:{provider}:{type_} "$@"'


def render_agent_file(provider: str, type_: str) -> str:
    """Return the text of a packaged agent's file."""
    return (
        "#!/bin/sh\n"
        "# hasim simulates this agent in Python. Commands that you add above the last line run first.\n"
        f"exec {format_model_call(provider, type_)}\n"
    )


def render_init_script(unit: str) -> str:
    """Return a packaged init script, which passes its action on to systemd."""
    return f'#!/bin/sh\nexec systemctl "$1" {unit}\n'


def render_program(path: str) -> str:
    """Return the text of a packaged program, which is empty unless it is an agent or an init script."""
    if path.startswith("/usr/sbin/fence_"):
        return f'#!/bin/sh\nexec {MODEL_RUNNER} stonith:{path.rpartition("/")[2]} "$@"\n'
    if path.startswith("/etc/init.d/"):
        return render_init_script(path.rpartition("/")[2])
    directory, *names = path.rsplit("/", 2)
    return render_agent_file(*names) if directory == AGENT_DIRECTORY else ""


def read_agent_script(files: FileSystem, provider: str, type_: str) -> str:
    """Return the text of an agent that a user has written or changed, or "" if it is missing or unmodified."""
    path, packaged = _describe_agent_file(provider, type_)
    entry = files.find(path)
    if entry is None or entry.kind is not FileType.FILE:
        return ""
    text = str(entry.content)
    return "" if text == packaged else text


@cache_by_value(256)
def _describe_agent_file(provider: str, type_: str) -> tuple[str, str]:
    """Return the path and the packaged text of an agent's file."""
    return f"{AGENT_DIRECTORY}/{provider}/{type_}", render_agent_file(provider, type_)


def list_agent_scripts(files: FileSystem) -> list[str]:
    """Return the full names of the executable agents that a user has written or changed."""
    if not files.is_dir(AGENT_DIRECTORY):
        return []
    names = []
    for provider in files.listdir(AGENT_DIRECTORY):
        directory = f"{AGENT_DIRECTORY}/{provider}"
        if not files.is_dir(directory):
            continue
        for type_ in files.listdir(directory):
            is_script = not type_.startswith(".") and read_agent_script(files, provider, type_)
            if is_script and files.get_entry(f"{directory}/{type_}").mode & 0o111:
                names.append(f"ocf:{provider}:{type_}")
    return names
