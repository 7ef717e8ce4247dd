const MIN_WIDTH_PX = 230;
const MIN_SIDE_BY_SIDE_WIDTH_PX = 400;
const MIN_HEIGHT_PX = 150;
const MIN_LARGE_HEIGHT_PX = 120; // a projector may have only one plot, whose key takes one row
const MIN_STACKED_HEIGHT_PX = 300; // as in plotting/overview.py, which arranges the plots
const LARGE_ZOOM = 20 / 11; // makes the smallest text 20 px high in a window of LARGE_WINDOW_HEIGHT_PX
const LARGE_WINDOW_HEIGHT_PX = 720;
const LARGE_ASPECT_RATIO = 16 / 9;

/** Return the height that decides the size of a projector's text. A 4:3 window is too narrow for its own height. */
export function computeTextHeight(width: number, height: number): number {
  return Math.min(height, Math.max(LARGE_WINDOW_HEIGHT_PX, width / LARGE_ASPECT_RATIO));
}

/** Return the factor by which a plot in `el` is enlarged. */
export function computeZoom(el: Element): number {
  if (!el.closest(".hasim-large")) return 1;
  return LARGE_ZOOM * Math.max(1, computeTextHeight(innerWidth, innerHeight) / LARGE_WINDOW_HEIGHT_PX);
}

/** Return the size of the image for a box. Only a very small box scrolls, because the text must not shrink. */
export function computePlotSize(box: { width: number; height: number; zoom: number }) {
  const width = Math.floor(box.width / box.zoom);
  const height = Math.max(Math.floor(box.height / box.zoom), box.zoom > 1 ? MIN_LARGE_HEIGHT_PX : MIN_HEIGHT_PX);
  const fitsOneColumn = box.zoom > 1 || height >= MIN_STACKED_HEIGHT_PX || height > Math.max(width, MIN_WIDTH_PX);
  return { width: Math.max(width, fitsOneColumn ? MIN_WIDTH_PX : MIN_SIDE_BY_SIDE_WIDTH_PX), height };
}
