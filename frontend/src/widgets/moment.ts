// The moment that a Board shows. The cluster view owns it, and the plots follow it and ask it to move.
// They communicate through the DOM, because anywidget loads a separate copy of this module for each widget.

export interface Moment {
  /** The `revision` of the animation, and the index in its frames followed by its events. */
  revision: number;
  index: number;
  time: number;
  clock: string;
  /** The position among the `count` events. It equals `count` at the result. */
  position: number;
  count: number;
  canGoBack: boolean;
}

/** A simulated time in milliseconds, a number of events to move by, or one end of the events. */
export type Seek = { time: number } | { offset: number } | { to: "first" | "result" };

export const MOMENT_EVENT = "hasim-moment";
export const SEEK_EVENT = "hasim-seek";

export type Stage = HTMLElement & { moment?: Moment };

export function publishMoment(stage: Stage, moment: Moment) {
  stage.moment = moment;
  stage.dispatchEvent(new Event(MOMENT_EVENT, { bubbles: true, composed: true }));
}
