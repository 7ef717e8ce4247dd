// Someone who clicks a button and then types a command has left the focus on that button.
// The spaces of the command and its Enter must not press it again.

const NAVIGATION_KEY = /^(Tab|Escape|Home|End|Arrow\w+|Page\w+)$/;

/** Matches the name of a key that types a visible character. */
export const CHARACTER = /^\S$/;

/** The characters that were typed since the user last pointed at something or navigated with the keyboard. */
export class TypingGuard {
  private typed = new Set<string>();

  /** Note a key press, and return whether it is a Space or Enter that belongs to typed text. */
  press(key: string): boolean {
    if (CHARACTER.test(key)) this.typed.add(key);
    else if (NAVIGATION_KEY.test(key)) this.reset();
    return this.blocks(key);
  }

  blocks(key: string): boolean {
    return this.typed.size > 0 && (key === " " || key === "Enter");
  }

  reset(): void {
    this.typed.clear();
  }

  /** Forget the typed characters if all of them were shortcuts. */
  acceptShortcuts(shortcuts: string[]): void {
    if ([...this.typed].every((key) => shortcuts.includes(key))) this.reset();
  }
}

/** Keep text that is typed while a button inside `root` has the focus from pressing it. */
export function guardButtons(root: HTMLElement, signal: AbortSignal): void {
  const typing = new TypingGuard();
  const isOnButton = ({ target }: Event) => target instanceof HTMLButtonElement && root.contains(target);

  function onKeyDown(event: KeyboardEvent): void {
    if (!isOnButton(event)) typing.reset();
    else if (typing.press(event.key)) event.preventDefault();
  }

  function onKeyUp(event: KeyboardEvent): void {
    if (isOnButton(event) && typing.blocks(event.key)) event.preventDefault(); // Space presses on release
  }

  const options = { capture: true, signal }; // the notebook's handlers stop some keys before they reach `root`
  window.addEventListener("keydown", onKeyDown, options);
  window.addEventListener("keyup", onKeyUp, options);
  window.addEventListener("mousedown", () => typing.reset(), options);
}
