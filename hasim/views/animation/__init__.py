"""Animations of a session: the cluster views at its notable moments, each with a caption."""

from hasim.views.animation.frames import (
    AnimationFrame,
    ClusterAnimation,
    build_animation,
    build_animations,
    build_still,
)

__all__ = ["AnimationFrame", "ClusterAnimation", "build_animation", "build_animations", "build_still"]
