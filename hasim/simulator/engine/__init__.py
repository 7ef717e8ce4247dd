"""The discrete-event engine: a simulated clock, an event queue, and event handlers. It has no domain logic."""

from hasim.simulator.engine.event_loop import EventLoop, on, register_handlers
from hasim.simulator.engine.events import EventRecord, ScheduledEvent

__all__ = ["EventLoop", "EventRecord", "ScheduledEvent", "on", "register_handlers"]
