// Helpers for creating DOM elements.

const SVG_NAMESPACE = "http://www.w3.org/2000/svg";

export const createElement = (tag, className, textContent = "") => Object.assign(document.createElement(tag), { className, textContent });

/** Create a `div` that contains the truthy children. */
export function createBox(className, ...children) {
  const box = createElement("div", className);
  box.append(...children.filter(Boolean));
  return box;
}

/** Create a `span`, unless the text is empty. */
export const createText = (className, text) => text && createElement("span", className, text);

export const createButton = (className, text, onclick) => Object.assign(createElement("button", className, text), { type: "button", onclick });

export function createSvgElement(tag, attributes, parent) {
  const element = document.createElementNS(SVG_NAMESPACE, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  parent?.append(element);
  return element;
}
