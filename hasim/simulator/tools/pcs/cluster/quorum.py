"""`pcs quorum`: shows and changes the quorum options of Corosync."""

import re

from hasim.simulator.tools.corosync.quorumtool import NOT_QUORATE
from hasim.simulator.tools.pcs.arguments import parse_assignments
from hasim.simulator.tools.pcs.cluster.config import push, read_conf
from hasim.simulator.tools.pcs.cluster.corosync_conf import (
    get_node_name,
    load_corosync_conf,
    remove_empty_sections,
    set_section_options,
    update_two_node,
)
from hasim.simulator.tools.pcs.cluster.corosync_validation import check_options, check_window
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.config_text import indent_lines
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.stonith.device import confirm_fencing, format_confirm_warning

_LAST_MAN_STANDING = "last_man_standing"
_OPTIONS = ("auto_tie_breaker", "last_man_standing", "last_man_standing_window", "wait_for_all")


@command("quorum status", "", nargs=0)
def show_status(run: Invocation, words: list[str]) -> None:
    """Show votes and quorum."""
    run.require_node()
    code, text = run.run_program("corosync-quorumtool", "-p")
    if code == NOT_QUORATE and not run.context.dialect.has_corosync_2:
        raise PcsError("Unable to get quorum status: ")  # pcs does not expect this exit status of Corosync 3.
    if code not in (0, NOT_QUORATE):
        raise PcsError(f"Unable to get quorum status: {text.strip()}")
    run.out(text.rstrip("\n"))


def format_quorum(run: Invocation) -> list[str]:
    """Return the quorum options and the quorum device as lines. Raises PcsError if there is no configuration file."""
    conf = load_corosync_conf(run)
    if conf is None:
        raise PcsError("Unable to read Corosync configuration '/etc/corosync/corosync.conf': No such file or directory")
    quorum = conf.first("quorum")
    options = {name: value for name, value in sorted(quorum.keys.items()) if name in _OPTIONS}
    lines = ["Options:", *indent_lines(f"{name}: {value}" for name, value in options.items())]
    for device in quorum.all("device"):
        generic = {name: value for name, value in sorted(device.keys.items()) if name != "model"}
        model = device.keys.get("model", "")
        inner = dict(sorted(device.first(model).keys.items()))
        lines += ["Device:", *indent_lines(f"{name}: {value}" for name, value in generic.items())]
        lines += [f"  Model: {model}", *indent_lines((f"{name}: {value}" for name, value in inner.items()), 4)]
    return lines


@command("quorum config", "", options="--corosync_conf", default_of="quorum", nargs=0)
def show_config(run: Invocation, words: list[str]) -> None:
    """Show the quorum configuration."""
    run.out("\n".join(format_quorum(run)))


@command("quorum expected-votes", "<votes>", nargs=1)
def set_expected_votes(run: Invocation, words: list[str]) -> None:
    """Set the number of expected votes until the next restart."""
    code, text = run.run_program("corosync-quorumtool", "-e", words[0])
    if code:
        raise PcsError(f"Unable to set expected votes: {text.strip()}")


@command("quorum update", "<option>=<value>...", options="--corosync_conf --force --skip-offline --request-timeout")
def update(run: Invocation, words: list[str]) -> None:
    """Change quorum options. An empty value removes an option. The cluster must be stopped."""
    given = parse_assignments(words)
    if not given:
        raise PcsUsageError
    tree = read_conf(run)
    check_options(run, "quorum", given, empty=True)
    quorum = tree.all("quorum")
    device = any(section.all("device") for section in quorum)
    conflicting = [name for name in given if device and name != "wait_for_all"]
    if conflicting:
        run.error(
            f"These options cannot be set when the cluster uses a quorum device: {format_quoted_list(conflicting)}"
        )
    check_window(
        run,
        given,
        next((section.keys[_LAST_MAN_STANDING] for section in quorum if _LAST_MAN_STANDING in section.keys), "0"),
    )
    run.raise_if_failed()
    push(run, remove_empty_sections(update_two_node(set_section_options(tree, "quorum", given))), stopped=True)


@command("quorum unblock", "", options="--force --yes", nargs=0)
def unblock(run: Invocation, words: list[str]) -> None:
    """Stop waiting for nodes that you have verified are powered off."""
    run.require_node()
    code, text = run.run_program("corosync-cmapctl", "-g", "runtime.votequorum.wait_for_all_status")
    if "CS_ERR_NOT_EXIST" in text or (code == 0 and text.rsplit("=", 1)[-1].strip() != "1"):
        raise PcsError("cluster is not waiting for nodes to establish quorum")
    if code:
        raise PcsError("unable to check quorum status")
    keys = run.run_program("corosync-cmapctl", "runtime.")[1]
    joined = re.findall(r"members\.(\d+)\.status .*= joined", keys)
    entries = read_conf(run).first("nodelist").all("node")
    unjoined = sorted(get_node_name(entry) for entry in entries if entry.keys.get("nodeid") not in joined)
    if not unjoined:
        raise PcsError("no unjoined nodes found")
    danger = (
        f"If node(s) {format_quoted_list(unjoined)} are not powered off or they do have access to shared resources, "
        "data corruption and/or cluster failure may occur"
    )
    run.confirm(danger)
    if run.is_confirmed:
        run.warn(danger)
    for node in unjoined:
        run.warn(format_confirm_warning(node))
        confirm_fencing(run, node)
    run.run_program("corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1")
    run.err("Quorum unblocked")
    run.err("Waiting for nodes canceled")
