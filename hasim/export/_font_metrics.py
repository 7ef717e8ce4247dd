"""Approximate character widths, for laying out SVG text without a font library."""

from unicodedata import east_asian_width

# The printable ASCII characters of DejaVu Sans, in thousandths of the font size.
_PLAIN = (
    "318 401 460 838 636 950 780 275 390 390 500 838 318 361 318 337 636 636 636 636 636 636 636 636 636 636 337 "
    "337 838 838 838 531 1000 684 686 698 770 632 575 775 752 295 295 656 557 863 748 787 603 787 695 635 611 732 "
    "684 989 685 611 685 390 337 390 838 500 500 613 635 550 635 615 352 635 634 278 278 579 278 974 634 612 635 "
    "635 411 521 392 634 592 818 592 592 525 636 337 636 838"
)
_BOLD = (
    "348 456 521 838 696 1002 872 306 457 457 523 838 380 415 380 365 696 696 696 696 696 696 696 696 696 696 400 "
    "400 838 838 838 580 1000 774 762 734 830 683 683 821 837 372 372 775 637 995 837 850 733 850 770 720 682 812 "
    "774 1103 771 724 725 457 365 457 838 500 500 675 716 593 716 678 435 716 712 343 343 665 343 1042 712 687 "
    "716 716 493 595 478 712 652 924 645 652 582 712 365 712 838"
)
_WIDTHS = tuple(tuple(int(width) / 1000 for width in table.split()) for table in (_PLAIN, _BOLD))
_SYMBOL_WIDTH = 0.84


def measure_character(character: str, bold: bool = False) -> float:
    """Return the width of a character as a multiple of the font size."""
    if " " <= character <= "~":
        return _WIDTHS[bold][ord(character) - ord(" ")]
    return 1.0 if character == "…" or east_asian_width(character) in "WF" else _SYMBOL_WIDTH
