"""Animations of a session: cluster views at its notable events, each with a caption.

Events and inputs become claims, claims are grouped into keyframes, and keyframes are replayed to get frames.
The headline combines the most important claims of the last episode with the final state.
"""

from hasim.views.animation.events import AnimationEvent
from hasim.views.animation.frames import AnimationFrame, ClusterAnimation, build_animation, build_still
from hasim.views.captions.headline import build_headline

__all__ = [
    "AnimationEvent",
    "AnimationFrame",
    "ClusterAnimation",
    "build_animation",
    "build_headline",
    "build_still",
]
