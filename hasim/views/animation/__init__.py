"""Animations of a session: cluster views at its notable events, each with a caption.

Events and inputs become captions, captions are grouped into keyframes, and keyframes are replayed to get frames.
"""

from hasim.views.animation.frames import (
    AnimationFrame,
    ClusterAnimation,
    build_animation,
    build_animations,
    build_still,
)

__all__ = ["AnimationFrame", "ClusterAnimation", "build_animation", "build_animations", "build_still"]
