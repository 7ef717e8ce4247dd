"""All of hasim's own messages, in English and Japanese; the output of the simulated tools is not translated.

`say("board.settle", "ja")` returns one message. There is a module for each subject, with a dictionary from keys to
messages. A `Message` cannot be created unless it has every language.
"""

from hasim.text.because import MESSAGES as BECAUSE
from hasim.text.causes import MESSAGES as CAUSES
from hasim.text.change import MESSAGES as CHANGE
from hasim.text.check import MESSAGES as CHECK
from hasim.text.classroom import MESSAGES as CLASSROOM
from hasim.text.events import MESSAGES as EVENTS
from hasim.text.exercises import MESSAGES as EXERCISES
from hasim.text.figures import MESSAGES as FIGURES
from hasim.text.film import MESSAGES as FILM
from hasim.text.grades import MESSAGES as GRADES
from hasim.text.incident import MESSAGES as INCIDENT
from hasim.text.lab.board import MESSAGES as BOARD
from hasim.text.lab.commands import MESSAGES as COMMANDS
from hasim.text.lab.configuring import MESSAGES as CONFIGURING
from hasim.text.lab.keeping import MESSAGES as KEEPING
from hasim.text.lab.lessons import MESSAGES as LESSONS
from hasim.text.lab.libraries import MESSAGES as LIBRARIES
from hasim.text.lab.live import MESSAGES as LIVE
from hasim.text.lab.panels import MESSAGES as PANELS
from hasim.text.lab.picks import MESSAGES as PICKS
from hasim.text.lab.practice import MESSAGES as PRACTICE
from hasim.text.lab.teach import MESSAGES as TEACH
from hasim.text.lab.travel import MESSAGES as TRAVEL
from hasim.text.lab.weakness import MESSAGES as WEAKNESS
from hasim.text.message import LANGUAGES, Message
from hasim.text.own import MESSAGES as OWN
from hasim.text.pictures import MESSAGES as PICTURES
from hasim.text.reasons import MESSAGES as REASONS
from hasim.text.report import MESSAGES as REPORT
from hasim.text.session import MESSAGES as SESSION
from hasim.text.timeline import MESSAGES as TIMELINE
from hasim.text.whatif import MESSAGES as WHATIF
from hasim.text.why import MESSAGES as WHY
from hasim.text.years import MESSAGES as YEARS

__all__ = ["CATALOGUE", "LANGUAGES", "Message", "join", "say"]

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


def say(key: str, lang: str, **fields: object) -> str:
    """The message `key` in `lang` ("en" or "ja"); KeyError for an unknown key or a missing field."""
    return CATALOGUE[key].render(lang, fields)


def join(items: list[str], lang: str) -> str:
    """Join the items of a list to a text: "a, b and c" in English, "a、b、c" in Japanese."""
    if lang == "ja":
        return "、".join(items)
    return " and ".join([", ".join(items[:-1]), items[-1]] if len(items) > 1 else items)
