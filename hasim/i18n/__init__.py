"""All of hasim's own messages, in English and Japanese; the output of the simulated tools is not translated.

`translate("board.settle", "ja")` returns one message. There is a module for each subject, with a dictionary from keys to
messages. A `Message` cannot be created unless it has every language.
"""

from hasim.i18n.because import MESSAGES as BECAUSE
from hasim.i18n.causes import MESSAGES as CAUSES
from hasim.i18n.change import MESSAGES as CHANGE
from hasim.i18n.check import MESSAGES as CHECK
from hasim.i18n.classroom import MESSAGES as CLASSROOM
from hasim.i18n.events import MESSAGES as EVENTS
from hasim.i18n.exercises import MESSAGES as EXERCISES
from hasim.i18n.figures import MESSAGES as FIGURES
from hasim.i18n.film import MESSAGES as FILM
from hasim.i18n.grades import MESSAGES as GRADES
from hasim.i18n.incident import MESSAGES as INCIDENT
from hasim.i18n.lab.board import MESSAGES as BOARD
from hasim.i18n.lab.commands import MESSAGES as COMMANDS
from hasim.i18n.lab.configuring import MESSAGES as CONFIGURING
from hasim.i18n.lab.keeping import MESSAGES as KEEPING
from hasim.i18n.lab.lessons import MESSAGES as LESSONS
from hasim.i18n.lab.libraries import MESSAGES as LIBRARIES
from hasim.i18n.lab.live import MESSAGES as LIVE
from hasim.i18n.lab.panels import MESSAGES as PANELS
from hasim.i18n.lab.picks import MESSAGES as PICKS
from hasim.i18n.lab.practice import MESSAGES as PRACTICE
from hasim.i18n.lab.teach import MESSAGES as TEACH
from hasim.i18n.lab.travel import MESSAGES as TRAVEL
from hasim.i18n.lab.weakness import MESSAGES as WEAKNESS
from hasim.i18n.message import LANGUAGES, Message
from hasim.i18n.own import MESSAGES as OWN
from hasim.i18n.pictures import MESSAGES as PICTURES
from hasim.i18n.reasons import MESSAGES as REASONS
from hasim.i18n.report import MESSAGES as REPORT
from hasim.i18n.session import MESSAGES as SESSION
from hasim.i18n.timeline import MESSAGES as TIMELINE
from hasim.i18n.whatif import MESSAGES as WHATIF
from hasim.i18n.why import MESSAGES as WHY
from hasim.i18n.years import MESSAGES as YEARS

__all__ = ["CATALOGUE", "LANGUAGES", "Message", "format_list", "translate"]

CATALOGUE: dict[str, Message] = {
    **BECAUSE,
    **BOARD,
    **CAUSES,
    **CHANGE,
    **CHECK,
    **CLASSROOM,
    **EVENTS,
    **COMMANDS,
    **CONFIGURING,
    **EXERCISES,
    **FIGURES,
    **FILM,
    **GRADES,
    **INCIDENT,
    **KEEPING,
    **LESSONS,
    **LIBRARIES,
    **LIVE,
    **OWN,
    **PANELS,
    **PICKS,
    **PICTURES,
    **PRACTICE,
    **REASONS,
    **SESSION,
    **TEACH,
    **TIMELINE,
    **TRAVEL,
    **REPORT,
    **WEAKNESS,
    **WHATIF,
    **WHY,
    **YEARS,
}


def translate(key: str, lang: str, **fields: object) -> str:
    """The message `key` in `lang` ("en" or "ja"); KeyError for an unknown key or a missing field."""
    return CATALOGUE[key].render(lang, fields)


def format_list(items: list[str], lang: str) -> str:
    """Join the items of a list to a text: "a, b and c" in English, "a、b、c" in Japanese."""
    if lang == "ja":
        return "、".join(items)
    return " and ".join([", ".join(items[:-1]), items[-1]] if len(items) > 1 else items)
