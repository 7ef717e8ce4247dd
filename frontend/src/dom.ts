// Helpers for creating DOM elements.

const SVG_NAMESPACE = "http://www.w3.org/2000/svg";

/** A child element, or a falsy value that is left out. */
export type Child = Node | string | false | 0 | null | undefined;

export function createElement<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  className: string,
  textContent = "",
): HTMLElementTagNameMap[Tag] {
  return Object.assign(document.createElement(tag), { className, textContent });
}

/** Create a `div` that contains the truthy children. */
export function createBox(className: string, ...children: Child[]): HTMLDivElement {
  const box = createElement("div", className);
  for (const child of children) if (child) box.append(child);
  return box;
}

/** Create a `span`, unless the text is empty. */
export function createText(className: string, text: string | false | null | undefined): HTMLSpanElement | null {
  return text ? createElement("span", className, text) : null;
}

export function createButton(
  className: string,
  text: string,
  onclick?: (event: MouseEvent) => void,
): HTMLButtonElement {
  return Object.assign(createElement("button", className, text), { type: "button", onclick: onclick ?? null });
}

/** Create a message with the buttons that act on it. */
export function createNotice(text: string, ...buttons: Child[]): HTMLDivElement {
  const notice = createBox("hasim-notice", createText("", text), ...buttons);
  notice.setAttribute("role", "status");
  return notice;
}

export function createSvgElement<Tag extends keyof SVGElementTagNameMap>(
  tag: Tag,
  attributes: Record<string, string | number>,
  parent?: Element,
): SVGElementTagNameMap[Tag] {
  const element = document.createElementNS(SVG_NAMESPACE, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  parent?.append(element);
  return element;
}
