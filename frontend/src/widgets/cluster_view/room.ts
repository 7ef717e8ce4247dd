// Divides a Board's height between the diagram and the plots. The style sheets give the diagram its largest share, and
// `--hasim-spare-height` passes what it does not need to the plots. Where the plots are beside the diagram, it has no effect.

import { computeTextHeight } from "../plot_size";
import { getFontSizes, type Room } from "./layout";

const SPARE_HEIGHT = "--hasim-spare-height";
const DIAGRAM_HEIGHT = "--hasim-wanted-height";

/** Return the pixels of an element's content that are out of view. */
export const measureHiddenHeight = (element: Element) => element.scrollHeight - element.clientHeight;

/** Return the functions that size the `viewport` of a diagram. */
export function createRoomDivider(viewport: HTMLElement) {
  let maxHeight = 0;
  let diagramHeight = 0;
  let textHeight = 0; // the most that the texts of a scene have needed
  const getBoard = () => viewport.closest<HTMLElement>(".hasim-controls");

  function apply() {
    const spare = Math.max(0, maxHeight - Math.max(diagramHeight, textHeight));
    getBoard()?.style.setProperty(SPARE_HEIGHT, `${spare}px`);
    viewport.style.setProperty(DIAGRAM_HEIGHT, `${diagramHeight}px`);
  }

  return {
    /** Return the most room that the diagram can have. This forces a layout. */
    measure(): Room {
      getBoard()?.style.removeProperty(SPARE_HEIGHT);
      viewport.style.removeProperty(DIAGRAM_HEIGHT);
      const { clientWidth: width, clientHeight: height } = viewport;
      if (height !== maxHeight) textHeight = 0;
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

    /** Make room beside a projector's diagram for the output of a scene. The room stays, so that the plots keep their size. */
    fitOutput() {
      const log = viewport.closest(".hasim-large.hasim-on-script")?.querySelector(".hasim-log");
      const output = log?.closest(".hasim-output");
      if (!log || !output || !diagramHeight) return;
      const hidden = [output, log, ...log.children].reduce((sum, part) => sum + measureHiddenHeight(part), 0);
      if (hidden <= 1) return;
      textHeight = output.getBoundingClientRect().bottom - viewport.getBoundingClientRect().top + hidden;
      apply();
    },

    /** Give back the room that was made for the output of scenes. */
    reset() {
      textHeight = 0;
      if (diagramHeight) apply();
    },
  };
}
