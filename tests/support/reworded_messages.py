"""The long messages of which hasim reproduces only the opening clause. The advice after it is hasim's own."""

import re

OPENINGS = (
    r"The supplied command is considered dangerous\.",
    r"pushed configuration is older than existing one\.",
    r"seems to be still in the cluster;",
    r"Invalid (?:resource|stonith) agent name '.*?'\.",
    r"No need to clone stonith resource '.*?',",
)
_MESSAGE = re.compile(rf"({'|'.join(OPENINGS)}) .*?(, use --force to override)?$", re.MULTILINE)


def drop_advice(text: str) -> str:
    """Remove the advice from the output of a real or a simulated tool, so that the rest can be compared."""
    return _MESSAGE.sub(r"\1\2", text)
