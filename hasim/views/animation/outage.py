"""Says in one or two sentences what visitors miss at a moment at which nothing happens, and what keeps it down."""

from __future__ import annotations

from hasim.text import say
from hasim.views.animation.cast import Cast
from hasim.views.animation.clauses import text
from hasim.views.animation.scene import Scene
from hasim.views.cluster import CLONE, FENCE, MEMBER_STATES


def outage(seen: Scene, lang: str) -> str:
    """What visitors miss in a scene, and which resources run nowhere; "" if visitors are served, or there are none.

    It tells no more than the picture: other causes are for the learner to find, who is told how to ask for them.
    """
    client = seen["client"]
    if client is None or client["served"]:
        return ""
    down = [each for each in seen["nowhere"] if each["kind"] not in (CLONE, FENCE)]
    told = say(f"film.visitors.{client['seen']}", lang)
    if not down:
        unnoticed = any(
            i["look"] == "dead" for node in seen["nodes"] if node["state"] in MEMBER_STATES for i in node["items"]
        )
        return text([told, say("film.unnoticed", lang) if unnoticed else ""], lang)
    why = next((each["why"] for each in down if each["why"]), "")
    same = [each["id"] for each in down if each["why"] == why]
    what = Cast({each["id"]: each["kind"] for each in down}).names(same, lang)
    return text([told, say("film.nowhere.why" if why else "film.nowhere.ask", lang, what=what, why=why)], lang)
