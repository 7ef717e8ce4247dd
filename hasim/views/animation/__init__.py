"""Animations of a session: the cluster views at its notable moments, each with a caption."""

from hasim.views.animation.frames import Film, Frame, film, films, still

__all__ = ["Film", "Frame", "film", "films", "still"]
