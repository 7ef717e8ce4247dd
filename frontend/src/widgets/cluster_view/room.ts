// Divides a Board's height between the diagram and the plots. The style sheets give the diagram its largest share, and
// `--hasim-spare-height` passes what it does not need to the plots. Where the plots are beside the diagram, it has no effect.

import { computeTextHeight } from "../plot_size";
import { getFontSizes, type Room } from "./layout";

const SPARE_HEIGHT = "--hasim-spare-height";
const DIAGRAM_HEIGHT = "--hasim-wanted-height";
const OUTPUT_SCALES = [1, 0.95, 0.9, 0.85, 0.8];

/** Return the pixels of an element's content that are out of view. */
export const measureHiddenHeight = (element: Element) => element.scrollHeight - element.clientHeight;

/** Condense the output of a scene until it fits beside the diagram, so that the plots keep their size. If nothing helps, it scrolls. */
export function fitOutput(view: HTMLElement) {
  const log = view.closest(".hasim-large.hasim-on-script")?.querySelector<HTMLElement>(".hasim-log");
  const output = log?.closest(".hasim-output");
  if (!log || !output) return;
  log.classList.remove("crowded");
  if ([output, log, ...log.children].every((part) => measureHiddenHeight(part) <= 1)) return;
  log.classList.add("crowded");
  for (const scale of OUTPUT_SCALES) {
    log.style.setProperty("--hasim-output-scale", String(scale));
    if (log.offsetHeight <= output.clientHeight) return;
  }
  log.classList.remove("crowded");
}

/** Return the functions that size the `viewport` of a diagram. */
export function createRoomDivider(viewport: HTMLElement) {
  let maxHeight = 0;
  let diagramHeight = 0;
  const getBoard = () => viewport.closest<HTMLElement>(".hasim-controls");

  function apply() {
    const spare = Math.max(0, maxHeight - diagramHeight);
    getBoard()?.style.setProperty(SPARE_HEIGHT, `${spare}px`);
    viewport.style.setProperty(DIAGRAM_HEIGHT, `${diagramHeight}px`);
  }

  return {
    /** Return the most room that the diagram can have. This forces a layout. */
    measure(): Room {
      getBoard()?.style.removeProperty(SPARE_HEIGHT);
      viewport.style.removeProperty(DIAGRAM_HEIGHT);
      const { clientWidth: width, clientHeight: height } = viewport;
      maxHeight = height;
      if (diagramHeight) apply();
      const fontSizes = getFontSizes(
        viewport.closest(".hasim-large") !== null,
        computeTextHeight(innerWidth, innerHeight),
      );
      return { width, height, ...fontSizes };
    },

    setHeight(height: number) {
      if (height === diagramHeight) return;
      diagramHeight = height;
      apply();
    },
  };
}
