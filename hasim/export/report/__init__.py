"""The report of a whole session: one HTML file that needs no kernel, no network and no script.

=========== ======================================================================
`render_report`    the page's text, from a session (and the predictions that were made)
=========== ======================================================================
"""

from hasim.export.report.page import PredictionRow, render_report

__all__ = ["PredictionRow", "render_report"]
