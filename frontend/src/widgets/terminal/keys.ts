// Helpers for keyboard events.

/** Return a name such as "Enter", "Shift+Tab" or "Ctrl+c". The events of a browser's autofill have no key. */
export function getKeyName({ ctrlKey, altKey, metaKey, shiftKey, key = "" }: KeyboardEvent): string {
  const modifiers = [ctrlKey && "Ctrl", altKey && "Alt", metaKey && "Meta", shiftKey && "Shift"].filter(Boolean);
  return [...modifiers, key.length === 1 ? key.toLowerCase() : key].join("+");
}

export function consume(event: Event): void {
  event.preventDefault();
  event.stopPropagation();
}
