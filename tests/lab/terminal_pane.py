"""A page object for terminal panes."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

READ_SCREEN = """(pane) => {
  const host = pane.querySelector('.hasim-terminal-screen'), buffer = host.xterm?.buffer.active;
  if (!buffer) return host.innerText + (host.querySelector('input[type=text]')?.value ?? '');
  let text = '';
  for (let row = 0; row < buffer.length; row++) {
    const line = buffer.getLine(row);
    text += (row && !line.isWrapped ? '\\n' : '') + line.translateToString(true);
  }
  return text.trimEnd();
}"""
"""JavaScript that returns the text of the screen and its scrollback, with wrapped lines joined."""

READ_EDITOR = "(pane) => pane.querySelector('.cm-editor').codeMirror.state.doc.toString()"


@dataclass(frozen=True, slots=True)
class PaneDriver:
    """A page object for a pane of the visible terminal. Pane 1 is shown only in a very wide window."""

    page: Any
    index: int = 0
    within: str = "body"

    @property
    def root(self) -> Any:
        """The locator of the pane."""
        return self.page.locator(f"{self.within} .hasim-terminal:visible").nth(self.index)

    def focus(self) -> None:
        """Put the keyboard focus on the input line."""
        self.root.locator(".hasim-terminal-input").focus()

    def select(self, node: str) -> None:
        """Switch to the tab of a node."""
        tab = self.root.locator(".hasim-terminal-node", has_text=node)
        tab.click()
        tab.and_(self.page.locator("[aria-pressed=true]")).wait_for()

    def wait_for_mode(self, *modes: str) -> None:
        """Wait until the kernel has replied and the terminal is in one of the given modes."""
        self.root.and_(self.page.locator(", ".join(f"[data-hasim-mode={mode}]" for mode in modes))).wait_for()

    def run(self, line: str) -> None:
        """Type a single line or paste multiple lines, and wait for the reply."""
        self.wait_for_mode("prompt")
        self.focus()
        if "\n" in line:
            self.paste(line + "\n")
        else:
            self.page.keyboard.insert_text(line)
            self.page.keyboard.press("Enter")
        # A card removes its terminal when the command completes the task.
        self.root.and_(self.page.locator("[data-hasim-mode=busy]")).wait_for(state="detached")

    def paste(self, text: str) -> None:
        """Paste text into the element that has the focus."""
        self.page.context.grant_permissions(["clipboard-read", "clipboard-write"])
        self.page.evaluate("(text) => navigator.clipboard.writeText(text)", text)
        self.page.keyboard.press("ControlOrMeta+v")

    def append_to_file(self, path: str, text: str) -> None:
        """Add text to a file with vi."""
        self.run(f"vi {path}")
        self.wait_for_mode("editor")
        self.page.keyboard.type("GA" + text)
        self.type_editor_command(":wq")
        self.wait_for_mode("prompt")

    def type_editor_command(self, command: str) -> None:
        """Type a vi command such as ``:wq``."""
        self.page.keyboard.press("Escape")
        self.page.keyboard.type(command + "\n")

    def edit(self, change: Callable[[str], str]) -> None:
        """Replace the text in CodeMirror with a changed version, and save it."""
        self.wait_for_mode("editor")
        self.root.locator(".cm-content").focus()
        changed = change(self.root.evaluate(READ_EDITOR) + "\n")
        self.page.keyboard.type("ggdGi")
        self.paste(changed.removesuffix("\n"))
        self.type_editor_command(":wq")
        self.wait_for_mode("prompt", "editor")

    def read(self) -> str:
        """Return the text of the screen."""
        return str(self.root.evaluate(READ_SCREEN))

    def wait_for_text(self, text: str) -> None:
        """Wait until the screen contains the text. Runs of white space count as one space."""
        self._wait_for(r"screen.replace(/\s+/g, ' ').includes(text)", " ".join(text.split()))

    def wait_for_end(self, text: str) -> None:
        """Wait until the screen ends with the text, apart from trailing spaces."""
        self._wait_for("screen.trimEnd().endsWith(text)", text.rstrip())

    def wait_for_screen(self, text: str) -> None:
        """Wait until the screen shows only the text."""
        self._wait_for("screen === text", text)

    def _wait_for(self, condition: str, text: str) -> None:
        from playwright.sync_api import TimeoutError as PlaywrightTimeoutError

        function = f"""([index, text]) => {{
          const pane = [...document.querySelectorAll('{self.within} .hasim-terminal')]
            .filter((each) => each.offsetParent)[index];
          const screen = pane && ({READ_SCREEN})(pane);
          return pane && {condition};
        }}"""
        try:
            self.page.wait_for_function(function, arg=[self.index, text])
        except PlaywrightTimeoutError as error:
            raise AssertionError(f"{text!r} is not on the screen:\n{self.read()}") from error


def check_vim_commands(page: Any, pane: PaneDriver) -> None:
    """Change a file with Vim's commands, and leave the editor in each way."""
    pane.run(r"printf 'one\ntwo\nthree\nfour\n' > /root/vim")
    for keys, expected in (
        ("rOjccnew\x1bjdG:wq\n", "One,new,"),
        (":%s/\\(e\\)/\\1\\1/g\nZZ", "Onee,neew,"),
        ("x:w\nx:q\n:w other\n:q!\n", "nee,neew,"),
        ("Vd:x\n", "neew,"),
        ("x:w\n:q\n", "eew,"),
        ("xZQ", "eew,"),
    ):
        pane.run("clear")
        pane.run("vi /root/vim")
        pane.wait_for_mode("editor")
        for key in keys:
            page.keyboard.press({"\x1b": "Escape", "\n": "Enter"}.get(key, key))
        pane.run(r'''echo "<$(grep . /root/vim | tr '\n' ,)>"''')
        pane.wait_for_text(f"<{expected}>")
    pane.run("vi /root/pasted")
    pane.wait_for_mode("editor")
    pane.paste("normal mode")
    pane.root.locator(".cm-line", has_text="normal mode").wait_for()
    pane.type_editor_command(":q!")
    pane.wait_for_mode("prompt")


def check_command_and_edit(page: Any, *, uses_jupyterlab_components: bool) -> None:
    """Edit a file and print it in the open terminal."""
    pane = PaneDriver(page)
    pane.append_to_file("/root/note", "first line\n")
    pane.run("vi /root/note")
    pane.wait_for_mode("editor")
    page.keyboard.type("ohello")
    page.keyboard.press("Escape")
    page.keyboard.type("ggddxu:wq\n")
    pane.wait_for_mode("prompt")
    pane.run('echo "<$(cat /root/note)>"')
    pane.wait_for_text("<hello>")
    assert pane.root.locator(".xterm").count() == uses_jupyterlab_components
