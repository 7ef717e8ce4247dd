// Preparation of simulated output for display.

/** Remove control characters and escape sequences, so that simulated output cannot control xterm.js. */
export function stripControls(text: string): string {
  return text.replace(/[^\P{Cc}\n\t](\[[0-9;?]*[a-zA-Z])?/gu, "");
}

/** Replace tabs with spaces, because a tab does not wrap and would be cut off at the edge of a narrow pane. */
export function expandTabs(text: string): string {
  return text.replace(/^.*\t/gm, (line) =>
    line.split("\t").reduce((left, right) => left + " ".repeat(8 - (left.length % 8)) + right),
  );
}
