"""Figure creation, colors, fonts and text measurement shared by all plots."""

import re
import sys
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from functools import cache, lru_cache
from importlib.util import find_spec
from itertools import takewhile
from pathlib import Path
from typing import Any, ClassVar, Final, cast

import matplotlib as mpl
from matplotlib import font_manager
from matplotlib.axes import Axes
from matplotlib.colors import to_hex, to_rgb, to_rgba
from matplotlib.figure import Figure
from matplotlib.font_manager import FontProperties
from matplotlib.text import Text
from matplotlib.textpath import text_to_path
from matplotlib.typing import ColorType

from hasim.i18n.display import UNIT_PATTERN, measure_width
from hasim.views.palette import DARK, LIGHT, Palette

SMALL_FONT_SCALE: Final = 0.92
"""The size of secondary text, which is 11 px if the main text is 12 px."""
_MIN_FONT_POINTS: Final = 5.5
_WORD: Final = re.compile(rf"[（「]?(?:(?:[!-~“”×−∞]|{UNIT_PATTERN})+|[ァ-ー]+|\S)[、。）」:]* ?")
"""An ASCII or katakana word or any other character, with the unit and the punctuation that must stay on its line."""


class DescribedFigure(Figure):
    """A figure that a notebook displays exactly once, with alternative text."""

    overview_of: object = None
    """The state that the figure shows, if it is an overview."""
    last_overview: ClassVar[object] = None
    """The state shown in the most recent overview, used to avoid repeating it at the end of the cell."""

    def _repr_mimebundle_(self, **_: object) -> tuple[dict[str, str], dict[str, Any]]:
        """Return the alternative text, to which IPython adds the image."""
        pyplot = sys.modules.get("matplotlib.pyplot")
        if pyplot is not None and "inline" in mpl.get_backend():
            pyplot.close(self)  # Otherwise the backend displays it again when the cell ends.
        # Remember the state, so that its overview is not repeated at the end of the cell.
        if self.overview_of is not None:
            DescribedFigure.last_overview = self.overview_of
        alt = get_alt_text(self)
        return {"text/plain": alt}, {"image/png": {"alt": alt}}


def create_figure(size: tuple[float, float], **options: Any) -> Figure:
    """Create a figure of `size` inches that pyplot manages, so that notebooks and ``plt.show()`` display it."""
    from matplotlib import pyplot

    return pyplot.figure(figsize=size, FigureClass=DescribedFigure, **options)


def create_axes(size: tuple[float, float]) -> Axes:
    """Create the Axes for a plot that was called without ``ax``."""
    return create_figure(size, layout="constrained").add_subplot()


def resolve_figsize(figsize: tuple[float, float] | None) -> tuple[float, float] | None:
    """Return `figsize`, or else the size in ``rcParams`` if the user has customized it."""
    width, height = mpl.rcParams["figure.figsize"]
    is_default = [width, height] == list(mpl.rcParamsDefault["figure.figsize"])
    return figsize if figsize is not None or is_default else (width, height)


@contextmanager
def prepare_axes(ax: Axes | None, figsize: tuple[float, float] | None) -> Iterator[Axes | None]:
    """Yield `ax` resized to `figsize`, or else a new Axes of that size, or None to let the plot choose its size.

    A new figure is closed again if the plot fails.
    """
    if ax is not None:
        if figsize is not None:
            check_axes(ax).figure.figure.set_size_inches(figsize)  # The Axes may be in a subfigure.
        yield ax
        return
    size = resolve_figsize(figsize)
    if size is None:
        yield None
        return
    ax = create_axes(size)
    try:
        yield ax
    except Exception:
        sys.modules["matplotlib.pyplot"].close(ax.figure)
        raise


def get_title(ax: Axes) -> str:
    """Return the title at the position where ``set_title`` puts it."""
    return ax.get_title(mpl.rcParams["axes.titlelocation"])


def check_axes(ax: object) -> Axes:
    """Return `ax`, or raise TypeError if it is not a single Axes (for example, a figure or an array)."""
    if isinstance(ax, str):
        raise TypeError(f"ax must be a single matplotlib Axes, not str; to select a resource, use resource={ax!r}")
    if not isinstance(ax, Axes):
        raise TypeError(f"ax must be a single matplotlib Axes, not {type(ax).__name__}")
    return ax


def finish_axes(ax: Axes, title: str, alt_text: str) -> Axes:
    """Set the title and the alternative text (stored as the Axes label), and select a font for Japanese text."""
    ax.set_label(alt_text)
    # An explicit position saves matplotlib a layout pass over the ticks.
    title_text = ax.set_title(title, y=mpl.rcParams["axes.titley"] or 1)
    texts = [title_text, *ax.texts, ax.xaxis.label, ax.yaxis.label]
    legend = ax.get_legend()
    if legend:
        texts += [*legend.get_texts(), legend.get_title()]
    if ax.axison:
        texts += [tick.label1 for tick in (*ax.xaxis.majorTicks, *ax.yaxis.majorTicks)]
    select_fonts(texts)
    return ax


def select_fonts(texts: Iterable[Text], sample: str = "") -> None:
    """Turn off math parsing in texts, and give them fonts that have their characters and those of `sample`."""
    for text in texts:
        text.set_parse_math(False)  # Names come from the user and may contain "$".
        content = text.get_text() + sample
        if not content.isascii():
            text.set_fontfamily(_add_symbol_font(text.get_fontfamily()))
        # A Japanese character is two columns wide.
        has_wide_characters = measure_width(content) > len(content)
        if has_wide_characters:
            families = dict.fromkeys([*text.get_fontfamily(), *_load_japanese_font()])
            text.set_fontfamily(list(families))
        if not _has_bold_face(text.get_fontfamily()):
            text.set_fontweight("normal")


def _has_bold_face(family: Iterable[str]) -> bool:
    """Return False for the font of matplotlib-fontja. matplotlib logs a warning when asked for a missing weight."""
    return "IPAexGothic" not in family


def _add_symbol_font(family: Iterable[str]) -> list[str]:
    """Fall back to matplotlib's own font, because the user's font, such as a Japanese one, may lack symbols."""
    return list(dict.fromkeys([*family, font_manager.fontManager.defaultFamily["ttf"]]))


def show_message(ax: Axes, title: str, message: str) -> Axes:
    """Show a message in place of a plot that has no data."""
    ax.set_axis_off()
    ax.text(0.5, 0.5, message, transform=ax.transAxes, ha="center", va="center", wrap=True, color=get_palette(ax).muted)
    return finish_axes(ax, title, message)


def get_alt_text(figure: Figure) -> str:
    """Return the descriptions of all hasim plots in a figure."""
    labels = (str(ax.get_label()) for ax in figure.axes)
    return " ".join(label for label in labels if label and not label.startswith("<"))


def get_background(ax: Axes) -> str:
    """Return the color behind a plot."""
    colors = [ax.get_facecolor()] if ax.axison else []
    for color in (*colors, cast(Figure, ax.figure).get_facecolor()):
        _, _, _, alpha = to_rgba(color)
        if alpha:
            return to_hex(color)
    # Everything is transparent, so assume a background on which the text is legible.
    return LIGHT.background if is_dark(mpl.rcParams["text.color"]) else DARK.background


def is_dark(color: ColorType) -> bool:
    """Return whether light text is easier to read on `color` than dark text."""
    red, green, blue = to_rgb(color)
    return 0.299 * red + 0.587 * green + 0.114 * blue < 0.5


def get_palette(ax: Axes) -> Palette:
    """Return the palette that contrasts with the background of `ax`."""
    return DARK if is_dark(get_background(ax)) else LIGHT


def get_pale_fills(ax: Axes) -> dict[str, str]:
    """Return the fill that leaves text legible for each `StateStyle.tone`."""
    palette = get_palette(ax)
    fills = {tone: blend(ax, getattr(palette, tone), 0.2) for tone in ("ok", "muted", "error")}
    return fills | {"warning": palette.warning_surface}


def blend(ax: Axes, color: ColorType, opacity: float) -> str:
    """Mix `color` with the background. Unlike transparency, this works in every file format."""
    return mix_colors(color, get_background(ax), opacity)


def mix_colors(color: ColorType, background: ColorType, opacity: float) -> str:
    """Return the color that a translucent `color` has on a `background`."""
    return _mix_rgb(to_rgb(color), to_rgb(background), opacity)


@lru_cache(maxsize=256)
def _mix_rgb(color: tuple[float, ...], background: tuple[float, ...], opacity: float) -> str:
    pairs = zip(color, background, strict=True)
    red, green, blue = (opacity * front + (1 - opacity) * back for front, back in pairs)
    return to_hex((red, green, blue))


def get_size(ax: Axes) -> tuple[float, float]:
    """Return the width and height of the Axes in points."""
    scale = 72 / ax.figure.dpi
    return ax.bbox.width * scale, ax.bbox.height * scale


def get_size_in_ems(ax: Axes) -> tuple[float, float]:
    """Return the width and height of the Axes as multiples of the font size."""
    width, height = get_size(ax)
    em = get_font_size()
    return width / em, height / em


def convert_bounds(
    figure: Figure, left: float, bottom: float, right: float, top: float
) -> tuple[float, float, float, float]:
    """Convert edges in points to the left, bottom, width and height of an Axes as fractions of its figure."""
    width, height = 72 * figure.get_size_inches()
    return left / width, bottom / height, (right - left) / width, (top - bottom) / height


def clamp(value: float, low: float, high: float) -> float:
    """Return `value` limited to a range. If the limits conflict, `low` wins."""
    return max(low, min(value, high))


def get_font_size(name: str | float = "medium") -> float:
    """Convert a font size such as ``"small"`` to points, according to ``rcParams``."""
    return FontProperties(size=name).get_size_in_points()


def get_min_font_size() -> float:
    """Return the size in points to which a crowded plot may shrink its main text before it omits items."""
    return min(get_font_size(), _MIN_FONT_POINTS)


def measure_text(text: str, size: float, *, bold: bool = False) -> float:
    """Return the width in points of one line of text in the current font."""
    return size * _measure_line(text, tuple(mpl.rcParams["font.family"]), bold)


def measure_widest(texts: Iterable[str], size: float, *, bold: bool = False) -> float:
    """Return the width of the widest of some texts, or 0 if there are none. See `measure_text`."""
    family = tuple(mpl.rcParams["font.family"])
    return size * max((_measure_line(text, family, bold) for text in texts), default=0)


@lru_cache(maxsize=4096)
def _measure_line(text: str, family: tuple[str, ...], bold: bool) -> float:
    return sum(_measure_character(character, family, bold) for character in text)


def shorten_text(text: str, width: float, size: float, *, bold: bool = False) -> str:
    """Shorten text to `width` points by eliding its middle, because names often differ only at the end."""
    if measure_text(text, size, bold=bold) <= width:
        return text
    max_kept = min(len(text) - 1, int(4 * width / size))  # At most about four characters fit into one em.
    # Keep fewer and fewer characters, of which at most six come from the end.
    for kept in range(max_kept, 0, -1):
        tail_length = min(kept // 2, 6)
        head = text[: kept - tail_length]
        tail = text[len(text) - tail_length :]
        short = f"{head}…{tail}"
        if measure_text(short, size, bold=bold) <= width:
            return short
    return "…"


def shorten_names(names: Iterable[str], width: float, size: float, *, bold: bool = False) -> dict[str, str]:
    """Return a distinct label of at most `width` for each name, by first removing the words that all names share.

    Examples
    --------
    >>> list(shorten_names(["server1.example.com", "server2.example.com"], 50, 10).values())
    ['server1', 'server2']
    """
    labels = {name: name for name in names}
    for remove_shared in (remove_domains, _remove_shared_suffix, _remove_shared_prefix):
        texts = list(labels.values())
        if len(texts) > 1 and any(measure_text(text, size, bold=bold) > width for text in texts):
            labels = dict(zip(labels, remove_shared(texts), strict=True))
    short = {name: shorten_text(label, width, size, bold=bold) for name, label in labels.items()}

    # If several names got the same label, start their labels where the names differ.
    for label, count in Counter(short.values()).items():
        if count > 1:
            alike = [name for name in short if short[name] == label]
            shared_length = len(_find_shared_prefix(alike))
            for name in alike:
                short[name] = truncate_text(f"…{name[shared_length:]}", width, size, bold=bold)
    return short


def wrap_text(text: str, width: float, size: float, *, bold: bool = False) -> list[str]:
    """Break text into lines of `width` points, at spaces or between Japanese characters."""
    lines = [""]
    single_spaced = " ".join(text.split())
    # Each word includes the punctuation and the space that follow it.
    for word in _WORD.findall(single_spaced):
        fits_on_a_line = measure_text(word.rstrip(), size, bold=bold) <= width
        parts = [word] if fits_on_a_line else list(word)  # A word that is too long may break anywhere.
        for part in parts:
            if lines[-1] and measure_text(lines[-1] + part.rstrip(), size, bold=bold) > width:
                lines.append("")
            lines[-1] += part
    return [line.strip() for line in lines if line.strip()]


def truncate_text(text: str, width: float, size: float, *, bold: bool = False) -> str:
    """Shorten text to `width` points by eliding its end, but keep at least two characters."""
    forms = (text, *(f"{text[:length]}…" for length in range(len(text) - 2, 1, -1)))
    return next((form for form in forms if measure_text(form, size, bold=bold) <= width), text[:2])


def _find_shared_prefix(names: list[str]) -> str:
    columns = takewhile(lambda column: len(set(column)) == 1, zip(*names, strict=False))
    return "".join(column[0] for column in columns)


def remove_domains(names: list[str]) -> list[str]:
    """Return the first label of each name, if that tells the names apart."""
    hosts = [name.partition(".")[0] for name in names]
    return hosts if len(set(hosts)) == len(names) else names


def _remove_shared_suffix(names: list[str]) -> list[str]:
    """Remove the words at the end of all names. An ellipsis replaces them, unless they are a domain.

    "a.example.com" and "b.example.com" become "a" and "b". "a-server" and "b-server" become "a…" and "b…".
    """
    reversed_tails = [name[1:][::-1] for name in names]  # The first character always stays.
    shared = _find_shared_prefix(reversed_tails)[::-1]
    suffix = re.sub(r"^[^._-]*", "", shared)  # Start at a separator.
    ellipsis = "" if suffix[:1] in ("", ".") else "…"
    return [name.removesuffix(suffix) + ellipsis for name in names]


def _remove_shared_prefix(names: list[str]) -> list[str]:
    """Replace the words at the start of all names with an ellipsis."""
    prefix = re.sub(r"[._-][^._-]*$|^[^._-]*$", "", _find_shared_prefix(names))  # End before the last separator.
    return [f"…{name.removeprefix(prefix)}" for name in names] if len(prefix) > 1 else names


@lru_cache(maxsize=4096)
def _measure_character(character: str, family: tuple[str, ...], bold: bool) -> float:
    """Return the width of a character as a multiple of the font size."""
    if measure_width(character) == 2:  # A full-width character is square.
        return 1.0
    weight = "bold" if bold and _has_bold_face(family) else "normal"
    font = FontProperties(family=_add_symbol_font(family), weight=weight, size=100)
    # Measure the text between two "|" characters so that side bearings and spaces are included.
    with_character, _, _ = text_to_path.get_text_width_height_descent(f"|{character}|", font, ismath=False)
    without_character, _, _ = text_to_path.get_text_width_height_descent("||", font, ismath=False)
    return (with_character - without_character) / 100


def _load_japanese_font() -> tuple[str, ...]:
    """Return the family of the Japanese font, if it is installed. JupyterLite may install it after the first plot."""
    spec = find_spec("matplotlib_fontja")
    return _register_font(*spec.submodule_search_locations or ()) if spec else ()


@cache
def _register_font(*folders: str) -> tuple[str, ...]:
    """Register the font of matplotlib-fontja without importing it, which would change the user's ``rcParams``."""
    for folder in folders:
        for path in Path(folder).glob("fonts/*.ttf"):
            font_manager.fontManager.addfont(path)
            return (FontProperties(fname=path).get_name(),)
    return ()
