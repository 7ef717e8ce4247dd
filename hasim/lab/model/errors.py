"""The handler for unexpected exceptions in widget callbacks, which have no caller to propagate them to."""

import logging

logger = logging.getLogger(__name__)


def report_error(error: Exception) -> str:
    """Log the traceback and return a one-line summary to display."""
    summary = f"{type(error).__name__}: {error}"
    logger.error("Unexpected %s", summary, exc_info=error)
    return summary
