"""The report's style sheet, for the screen and for print."""

from typing import Final

from hasim.views.palette import PALETTE_CSS

_RULES: Final = """
:root { color-scheme: light }
* { box-sizing: border-box }
body { margin: 0 auto; max-width: 64rem; padding: 1rem 1.25rem 4rem; background: var(--hasim-background);
  color: var(--hasim-text);
  font: 16px/1.5 system-ui, 'Noto Sans', 'Noto Sans JP', 'Noto Sans CJK JP', sans-serif }
h1 { font-size: 1.7rem; line-height: 1.25 } h2 { margin-top: 2.5rem; border-bottom: 2px solid var(--hasim-accent) }
h3 { margin: 0; font-size: 1rem } a { color: var(--hasim-accent) }
.skip { position: absolute; left: -99rem } .skip:focus { left: 1rem; background: var(--hasim-background);
  padding: .5rem }
dl { display: grid; grid-template-columns: max-content 1fr; gap: .15rem 1.25rem }
dt { font-weight: 600 } dd { margin: 0 }
figure { margin: .75rem 0 } figcaption { font-size: .92rem; color: var(--hasim-text) }
article { border-left: 4px solid var(--hasim-divider); margin: 1.25rem 0; padding: .1rem 0 .1rem 1rem }
article.changed { border-color: var(--hasim-accent) } .time { font-weight: 400; color: var(--hasim-muted) }
code, pre { font: 13px/1.4 'DejaVu Sans Mono', 'Noto Sans Mono CJK JP', ui-monospace, monospace }
pre { background: var(--hasim-surface); border: 1px solid var(--hasim-divider); border-radius: 4px;
  padding: .5rem .75rem; max-height: 26rem;
  overflow: auto; white-space: pre-wrap; overflow-wrap: anywhere; margin: .4rem 0 }
:focus-visible { outline: 3px solid var(--hasim-accent) } ul.events { margin: .4rem 0; padding-left: 1.2rem;
  font-size: .92rem }
.note { color: var(--hasim-muted); font-size: .92rem } .alert { border-left: 4px solid var(--hasim-error);
  padding-left: .6rem }
table { border-collapse: collapse } th, td { border: 1px solid var(--hasim-divider); padding: .25rem .6rem;
  text-align: left }
th { background: var(--hasim-surface) } .scroll { overflow-x: auto }
@media print {
  body { max-width: none; padding: 0; font-size: 10.5pt } nav, .skip { display: none }
  pre { max-height: none; overflow: visible } a { color: inherit; text-decoration: none }
  h2, h3 { break-after: avoid } figure, tr { break-inside: avoid }
  details > * { display: block } @page { margin: 15mm }
}
"""
STYLE: Final = PALETTE_CSS + _RULES
