"""Takes in a user's own configuration: recognises its format, checks it, and makes a simulated cluster of it.

============== ============================================================================================
`take`         makes a `Taken` of a pasted text or a file's bytes; raises `IntakeError` for anything else
`Taken`        the configuration; `forecast()` asks the scheduler. To run one, use `Session.from_config`
`Finding`      one difference from the cluster that the configuration comes from, and its consequences
============== ============================================================================================
"""

from hasim.intake.errors import IntakeError
from hasim.intake.findings import Finding
from hasim.intake.forecast import Forecast
from hasim.intake.take import Mode, Taken, take

__all__ = ["Finding", "Forecast", "IntakeError", "Mode", "Taken", "take"]
