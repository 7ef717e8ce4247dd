"""Films of what happens in a cluster: its notable moments, each as plain values with a sentence.

`film` makes one from the steps of a session, `scene` describes a single moment. Nothing is drawn here: pages, figures
and texts are made from the same values.
"""

from hasim.views.animation.cut import Film, Frame, film, films, still
from hasim.views.animation.scene import scene

__all__ = ["Film", "Frame", "film", "films", "scene", "still"]
