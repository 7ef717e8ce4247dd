"use strict";(self.rspackChunkhasim=self.rspackChunkhasim||[]).push([[0],{137(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* The notice lies over the Board, which cannot be used without a server, and leaves the lesson readable. */
.hasim-notice.hasim-alert {
  position: absolute; top: 72px; right: 4%; z-index: 100;
  display: flex; flex-flow: column nowrap; align-items: flex-start; gap: 12px;
  box-sizing: border-box; width: max(42%, 320px); max-width: 92%; padding: 20px;
  font-size: 15px; line-height: 1.5; color: var(--jp-ui-font-color0); background: var(--jp-layout-color1);
  border: 2px solid var(--jp-warn-color1); border-radius: 8px; box-shadow: var(--jp-elevation-z6);
}
.hasim-alert strong { font-size: 18px; }
.hasim-notice.hasim-alert > button {
  padding: 8px 16px; font: inherit; font-weight: 700; color: var(--jp-ui-inverse-font-color1); background: var(--jp-brand-color1);
  border: 0; border-radius: 6px; cursor: pointer;
}
/* Without a server, the session cannot be restored. */
.hasim-server-gone .hasim-dock .hasim-notice { display: none; }
.hasim-backup-open {
  padding: 0 8px; font: var(--jp-ui-font-size1) var(--jp-ui-font-family); white-space: nowrap;
  color: var(--jp-content-link-color); background: none; border: 0; cursor: pointer;
}
.hasim-backup-open:hover { text-decoration: underline; }
.hasim-backup-outcomes { margin: 0; padding-left: 20px; line-height: 1.5; }
.hasim-backup-offer, .hasim-backup-claim { gap: 8px; max-width: 520px; line-height: 1.5; }
.hasim-backup-offer p, .hasim-backup-claim p { margin: 0; }
`,""]),i.d(e,{},{A:o})},122(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=i.n(r),n=i(123),m=i.n(n),h=new URL(i(124),i.b),l=o()(s()),d=m()(h);l.push([a.id,`/* The Board is a column of fixed height: the toolbar, the diagram, the plots and the status line. Only panels scroll. */
.hasim-controls { box-sizing: border-box; height: clamp(560px, 100vh - 48px, 860px); margin: 0; overflow: hidden;
  width: 100%; color: var(--jp-ui-font-color1, var(--hasim-text)); background: var(--jp-layout-color1, var(--hasim-background)); }
.hasim-controls:not(.hasim-large) { border: 1px solid var(--hasim-divider); }
.hasim-controls > * { flex: none; }
.hasim-controls > .hasim-lecture-rows { display: contents; }
.hasim-controls > .hasim-lecture-rows > * { flex: none; margin: 0; }
.hasim-controls .widget-hbox { flex-wrap: wrap; align-items: center; }
.hasim-controls .jupyter-button { flex-shrink: 0; }
:is(.hasim-controls, .hasim-builder) .hasim-unlabeled > .widget-label { position: absolute; width: 1px; height: 1px; margin: 0; clip-path: inset(50%); }
.hasim-controls > .hasim-pictures { flex: 1 1 0; min-height: 0; overflow: hidden; display: grid;
  grid-template: "diagram" calc(var(--hasim-diagram-share) - var(--hasim-spare-height)) "plots" minmax(0, 1fr) / minmax(0, 1fr); }
/* The diagram passes the height that it does not need to the plots; see room.ts. A terminal in its place needs it all. */
.hasim-controls { --hasim-spare-height: 0px; --hasim-diagram-share: 55%; }
.hasim-terminal-open > .hasim-pictures { --hasim-spare-height: 0px; }
/* Outside a lecture, a note comes and goes. It takes its room from the plots, so that the diagram does not move. */
.hasim-controls:not(.hasim-large, .hasim-scripted, .hasim-investigating) {
  container-type: size; --hasim-diagram-share: calc(.55 * (100cqh - 60px));
  & > .hasim-lecture-rows > *, & > .hasim-status-bar { order: 1; }
  & .hasim-note { padding-block: 2px; font-size: 14px; }
}
/* Containment keeps a new frame from causing a layout of the whole page. */
.hasim-controls > .hasim-pictures > * { grid-area: plots; width: 100%; height: 100%; margin: 0; contain: strict; }
.hasim-controls > .hasim-pictures > .hasim-diagram-pane, .hasim-terminal-open > .hasim-pictures > .hasim-panels { grid-area: diagram; }
/* Live crm_mon needs 20 rows to reach the end of the resource list. */
.hasim-terminal-open > :where(.hasim-pictures):has(.hasim-terminal-full) { grid-template-rows: minmax(min(338px, 65%), 55fr) minmax(0, 45fr); }
.hasim-dock-top:not(.hasim-fullscreen) .hasim-pictures { grid-template: "diagram plots" minmax(0, 1fr) / minmax(0, 42fr) minmax(0, 58fr); }
.hasim-plots-pane { container: hasim-plots / inline-size; }
@container hasim-plots (width < 560px) {
  .hasim-controls:not(.hasim-large) .hasim-clock { display: none; } /* It would overlap the title of the timeline. */
  .hasim-controls:not(.hasim-large) .hasim-stepper { right: 2px; gap: 0; }
  .hasim-controls:not(.hasim-large) .hasim-stepper button { min-width: 2em; }
}
/* A Board in an ipywidgets container shares the width with its siblings, unless its \`layout\` sets a size. */
.hasim-embedded { width: 100%; min-width: 0; height: clamp(500px, 100vh - 180px, 760px); }
.hasim-embedded > .hasim-controls:not(.hasim-large) { height: 100%; }
/* Without the extension, the Board is below a card, and both must fit on a laptop's screen. */
.hasim-inline-board { container: hasim-inline-board / inline-size; }
@container hasim-inline-board (width >= 800px) {
  .hasim-controls:not(.hasim-large) { height: clamp(320px, 100vh - 350px, 460px); }
  .hasim-controls:not(.hasim-large) > .hasim-pictures { grid-template: "diagram plots" minmax(0, 1fr) / minmax(0, 42fr) minmax(0, 58fr); }
  .hasim-controls:not(.hasim-large) .hasim-clock { display: none; }
}
/* The kernel has not answered an input yet. The delay keeps a prompt answer from causing a flicker. */
.hasim-controls[data-hasim-waiting]::after { content: ""; position: absolute; inset: 0 0 auto; z-index: 3; height: 3px; opacity: 0;
  background: var(--hasim-accent); transform-origin: left; animation: hasim-waiting 1.2s 0.1s steps(12) infinite; }
.hasim-controls .jupyter-button[data-hasim-waiting] { opacity: 0.7; cursor: progress; transition: opacity 0s 0.1s; }
@keyframes hasim-waiting { from { opacity: 1; transform: scaleX(0.25); } to { opacity: 1; } }
@media (prefers-reduced-motion: reduce) { .hasim-controls[data-hasim-waiting]::after { animation-timing-function: step-start; } }
.hasim-why-link { padding: 0; border: 0; color: var(--hasim-accent); background: none; font: inherit; text-decoration: underline; cursor: pointer; }

/* The toolbar wraps rather than cut a name. The widths of the list and of Move fit the longest name, so that no step moves a button. */
.hasim-controls > .hasim-toolbar { container-type: inline-size; padding: 4px 6px 2px; overflow: hidden; }
.hasim-toolbar > .widget-dropdown { flex: none; width: auto; min-width: 6em; max-width: calc(100% - 4px); font-size: var(--jp-widgets-font-size); }
.hasim-toolbar > .widget-dropdown > select { flex: auto; width: auto; min-width: 0; border-radius: 5px; }
.hasim-toolbar > .jupyter-button { width: auto; padding: 0 8px; border-radius: 5px; }
.hasim-toolbar > .jupyter-button:not(.mod-danger) { background: var(--hasim-surface); box-shadow: inset 0 0 0 1px var(--hasim-divider); }
.hasim-toolbar > .jupyter-button[aria-pressed="true"] { background: var(--hasim-accent-surface); box-shadow: inset 0 0 0 1px var(--hasim-accent); }
.hasim-toolbar > .jupyter-button.hasim-action-move.mod-warning { color: var(--hasim-background); background: var(--hasim-warning); }
.hasim-toolbar > .jupyter-button[data-hasim-held-label] {
  display: flex; align-items: center; justify-content: center; font-size: 0; pointer-events: none;
  &::after { content: attr(data-hasim-held-label); font-size: var(--jp-widgets-font-size); }
}
.hasim-toolbar > .hasim-action-what_if, .hasim-investigating .hasim-action-undo { margin-left: auto; }
.hasim-toolbar > .hasim-action-what_if:enabled { color: var(--hasim-accent); font-weight: 600; }
/* A font size of zero hides the label visually but keeps it available to screen readers. */
.hasim-toolbar > :is(.hasim-action-more, .hasim-action-pause, .hasim-action-undo) { display: flex; align-items: center; font-size: 0; }
.hasim-toolbar > .jupyter-button > i { font-size: var(--jp-widgets-font-size); }
.hasim-toolbar > .jupyter-button:is(.hasim-action-more, .hasim-action-pause, .hasim-action-undo) > i { margin: 0; }
.hasim-toolbar > .hasim-action-terminal > i { display: none; }
@container (width < 600px) {
  .hasim-toolbar > .hasim-action-terminal { display: flex; align-items: center; font-size: 0; }
  .hasim-toolbar > .jupyter-button.hasim-action-terminal > i { display: block; margin: 0; }
}
@container (width < 56em) {
  .hasim-toolbar.hasim-long-names > .hasim-action-terminal { display: flex; align-items: center; font-size: 0; }
  .hasim-toolbar.hasim-long-names > .jupyter-button.hasim-action-terminal > i { display: block; margin: 0; }
  .hasim-toolbar.hasim-long-names > .hasim-action-kill > i { display: none; }
}
/* The row breaks at a fixed place, so that a longer label moves no button to the other row. */
@container hasim-dock (width < 570px) {
  .hasim-controls:not(.hasim-large) > .hasim-toolbar {
    &::after { content: ""; flex-basis: 100%; }
    & > :is(.hasim-action-what_if, .hasim-action-what_if ~ *) { order: 1; }
  }
}

.hasim-controls .hasim-panels { z-index: 2; overflow: hidden; background: var(--jp-layout-color1, var(--hasim-background)); }
.hasim-controls .hasim-panels:empty { display: none; }
.hasim-controls:not(.hasim-large) .hasim-panels { --jp-widgets-inline-height: 24px; }
.hasim-panels > .hasim-page { flex: 1 1 0; min-height: 0; padding: 2px 6px; overflow: auto; outline-offset: -2px; }
.hasim-panels > .hasim-page-terminal { padding-block: 0; }
.hasim-page > *, .hasim-fill > * { flex: none; }
.hasim-page .widget-box { overflow: visible; }
.hasim-page > .hasim-fill, .hasim-page-terminal > * { flex: 1 1 0; min-height: 0; }
.hasim-page-terminal > .widget-hbox { flex-wrap: nowrap; align-items: stretch; }
.hasim-page .widget-html-content { min-width: 0; }
.hasim-page .widget-html:has(> .widget-html-content:empty) { display: none; }
.hasim-page-message { padding: 12px; color: var(--hasim-muted); }
.hasim-panel-header { flex: none; justify-content: space-between; padding: 0 6px 0 10px; background: var(--hasim-surface); border-block: 1px solid var(--hasim-divider); }
.hasim-printed { margin: 4px 8px; line-height: 1.35; white-space: pre-wrap; }

/* During an investigation, the card's terminal fills a docked Board. Any other Board is only as high as its note. */
.hasim-controls > .hasim-terminal-slot { display: flex; flex: 1 1 0; min-height: 0; margin: 2px 0 0; }
.hasim-controls > .hasim-terminal-slot:empty, .hasim-terminal-open > .hasim-terminal-slot { display: none; }
.hasim-investigating:not(.hasim-terminal-open):has(> .hasim-terminal-slot > *) :is(.hasim-investigation-note, .hasim-action-terminal) { display: none; }
.hasim-controls.hasim-investigating:not(.hasim-terminal-open, .hasim-dock *) { height: auto; }
.hasim-investigating > .hasim-panels { flex: 1 1 0; min-height: 0; }
.hasim-controls > .hasim-investigation-note { flex: 1 1 auto; }
.hasim-controls > .hasim-investigation-note > .widget-html-content { align-self: center; padding: 0 15%; text-align: center; color: var(--hasim-muted); }
.hasim-terminal-open > .hasim-investigation-note { display: none; }

/* In a project, a card's terminal takes the place of the plots. An editor or a live program covers the diagram too. */
.hasim-pictures > .hasim-terminal-slot { display: flex; }
.hasim-pictures > .hasim-terminal-slot:empty, .hasim-large .hasim-terminal-slot { display: none; }
.hasim-project:not(.hasim-large, .hasim-what-if-open, .hasim-terminal-open) {
  &:has(.hasim-terminal-slot > *) :is(.hasim-plots-pane, .hasim-action-terminal) { display: none; }
  &.hasim-nothing-to-plot:not(.hasim-dock-top *) > .hasim-pictures:has(> .hasim-terminal-slot > *) { grid-template-rows: minmax(0, 45fr) minmax(0, 55fr); }
  &.hasim-nothing-to-plot:not(:has(.hasim-terminal-slot > *, .hasim-page)) .hasim-diagram-pane { grid-area: 1 / 1 / -1 / -1; }
  & .hasim-terminal-slot:has(> .hasim-terminal-full) { grid-area: 1 / 1 / -1 / -1; }
  &:has(.hasim-terminal-slot > .hasim-terminal-full) .hasim-diagram-pane { visibility: hidden; }
}
.hasim-project.hasim-terminal-open .hasim-terminal-slot, .hasim-nothing-to-plot:not(.hasim-large) .hasim-plots-pane { display: none; }

/* The list of incidents. */
.hasim-incidents {
  & .jupyter-widget-Collapse-contents { max-height: 240px; padding: 0; overflow: auto; }
  & table { width: 100%; border-collapse: collapse; color: var(--hasim-text); }
  & :is(td, th) { padding: 3px 6px; text-align: left; border-bottom: 1px solid var(--hasim-divider); }
  & :is(th, td + td, b) { white-space: nowrap; }
  & th { position: sticky; top: 0; background: var(--hasim-surface); }
  & button { padding: 0; border: 0; color: var(--hasim-accent); background: none; font: inherit; text-align: left; text-decoration: underline; cursor: pointer; }
}

.hasim-fill > .hasim-configure-text { flex: 1 0 8em; align-items: stretch; }
.hasim-configure-text textarea { resize: none; font-family: var(--jp-code-font-family, monospace); line-height: 1.4; white-space: pre; }
.hasim-fill > .hasim-logs-box { flex: 1 1 0; }
.hasim-logs { display: flex; flex-direction: column; box-sizing: border-box; height: 100%; }
.hasim-why p { margin: 2px 0 4px; }
.hasim-why .hasim-cause { font-size: 14px; font-weight: 600; }

/* The status bar has one line. An error, a remark on an opened file, or a notice that is pointed at, extends upward, so that nothing moves. */
.hasim-log { margin: 0; color: var(--hasim-text); font-family: var(--jp-code-font-family, monospace); }
.hasim-controls .hasim-log samp { font: inherit; }
.hasim-controls:not(.hasim-large) > .hasim-status-bar {
  z-index: 3; flex-wrap: nowrap; align-items: end; height: 22px; overflow: visible;
  & > * { flex: 1 1 0; min-width: 0; max-height: 160px; margin: 0; overflow: auto; }
  & .widget-html { height: auto; margin: 0; }
  & .widget-html-content { min-width: 0; line-height: 1.4; }
  & > .hasim-output { background: var(--jp-layout-color1, var(--hasim-background)); }
  & > .hasim-output:has(> .widget-html-content:empty) { display: none; }
  & :is(.hasim-log, [role="status"]) { padding: 0 10px; overflow: hidden; font-size: 12px; line-height: 21px; white-space: nowrap; text-overflow: ellipsis; outline-offset: -2px; }
  & .hasim-log { color: var(--hasim-muted); cursor: pointer; }
  & .hasim-log:not(.hasim-failed) samp { display: none; }
  & .hasim-log:hover { text-decoration: underline; }
  & :is(.hasim-log.hasim-failed, .hasim-remark, [role="status"]:is(:hover, :focus)) { white-space: pre-wrap; overflow-wrap: anywhere; }
  & > .hasim-output:has(.hasim-remark) { flex: 1 0 auto; max-width: 100%; }
  &:has(> .hasim-autosave [role="status"]) > .hasim-output:has(.hasim-remark) { flex-grow: 0; max-width: 65%; }
  & .hasim-failed samp { color: var(--hasim-error); }
  & [role="alert"] { margin: 0 !important; }
  & > .hasim-autosave { border-left: 4px solid var(--hasim-accent); color: var(--hasim-text); background: var(--hasim-accent-surface); }
  & > .hasim-autosave { flex-grow: 2; flex-wrap: nowrap; align-items: end; }
  & > .hasim-autosave > .widget-html { flex: 1 1 0; min-width: 0; }
  & > .hasim-autosave [role="status"] { font-size: 14px; }
  & > .hasim-autosave .jupyter-button { height: 21px; margin-block: 0 !important; line-height: 21px; outline-offset: -2px; }
  &:has(> .hasim-offer) > .hasim-output:not(:has([role="alert"])) { display: none; }
}

.hasim-menu { position: fixed; z-index: 10000; max-height: 80vh; padding: 4px; overflow: auto; border: 1px solid var(--hasim-border); border-radius: 6px;
  color: var(--hasim-text); background: var(--hasim-background); box-shadow: 0 3px 12px rgb(0 0 0 / 30%); font: 13px / 1.3 var(--jp-ui-font-family, sans-serif); }
.hasim-menu-large { font-size: 22px; }
.hasim-menu-heading { display: block; max-width: 24em; padding: 2px 10px 4px; font-weight: bold; }
.hasim-menu button { display: flex; gap: 1.5em; justify-content: space-between; align-items: baseline; width: 100%; padding: 5px 10px; border: 0; border-radius: 4px;
  color: inherit; background: none; font: inherit; text-align: left; cursor: pointer; }
.hasim-menu button:focus { background: var(--hasim-accent-surface); }
.hasim-menu [aria-checked="true"]::after { content: "✓" / ""; color: var(--hasim-accent); }
.hasim-menu :is([role="menuitem"] + [aria-checked], [aria-checked] + [role="menuitem"]) { margin-top: 4px; border-top: 1px solid var(--hasim-divider); border-radius: 0; }
[data-jp-theme-light="false"] :is(.hasim-controls, .hasim-playground) select { background-image: url(${d}); }

/* The lecture note for the current scene. A lecture reserves two lines, so that the diagram does not move. */
.hasim-note-bar { font-size: 17px; }
.hasim-note-bar > .widget-html-content { font-size: inherit; }
.hasim-scripted .hasim-note-bar > .widget-html-content { display: grid; min-height: 2.5em; }
.hasim-note { border-left: 5px solid var(--hasim-accent); background: var(--hasim-accent-surface); color: var(--hasim-text); align-content: center; padding: 0 12px; line-height: 1.25; }
.hasim-note p { margin: 0; }
`,""]),i.d(e,{},{A:l})},130(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* The form for resources and constraints, in the playground and in the Configuration panel. */
.hasim-builder {
  margin: 0;
  & .hasim-builder-row { flex-wrap: nowrap; align-items: start; padding: 4px 0; border-bottom: 1px solid var(--hasim-divider); }
  & .hasim-builder-row > .widget-hbox { flex: 1 1 0; flex-wrap: wrap; }
  & .hasim-builder-title { flex: none; width: 6.5em; font-weight: 600; }
  & .hasim-unlabeled { position: relative; width: auto; max-width: 98%; }
  & .hasim-unlabeled > select { flex: auto; width: auto; min-width: 4em; }
  & .hasim-setting { width: auto; max-width: 22em; }
  & .hasim-setting > .widget-label { flex: none; width: 12em; text-align: left; }
  & .hasim-setting > select { min-width: 0; }
  & .hasim-builder-name { width: 10em; }
  & .hasim-builder-list { flex: 0 0 100%; flex-wrap: wrap; }
  & .hasim-builder-list > .widget-hbox { flex-wrap: nowrap; align-items: center; margin: 2px; padding-left: .6em;
    border: 1px solid var(--hasim-divider); border-radius: 1em; }
  & .hasim-builder-list .widget-label { height: auto; margin: 0; line-height: 1.3; white-space: normal; }
  & .hasim-builder-list > .widget-hbox > .jupyter-button { flex: none; min-width: 24px; height: 1.85em; margin: 0 !important; padding: 0 .5em;
    line-height: 1; border-radius: 1em; background: none; outline-offset: -2px; }
  & .hasim-builder-message :is(p, pre) { margin: 4px 0; line-height: 1.4; }
  & .hasim-builder-message pre { padding: 4px 8px; background: var(--hasim-surface); white-space: pre-wrap; overflow-wrap: anywhere; }
}
.hasim-playground {
  --jp-widgets-font-size: 15px; --jp-ui-font-size1: 15px; --jp-code-font-size: 14px;
  --jp-widgets-inline-height: 32px; --jp-widgets-horizontal-tab-height: 32px; --jp-widgets-container-padding: 8px;
  font-size: var(--jp-widgets-font-size);
  & .hasim-builder-row:last-child { border-bottom: 0; }
  & .hasim-builder-row:has(.hasim-builder-list) { display: block; }
  & .jupyter-widget-tab > .lm-TabBar .lm-TabBar-tab { flex-grow: 1; color: var(--hasim-text); cursor: pointer; }
  & .widget-tab-contents { overflow: visible; }
}
.hasim-fill > .hasim-builder ~ .hasim-configure-text { flex-basis: 14em; }
.hasim-large .hasim-builder .hasim-builder-row { display: block; }
.hasim-large .hasim-page-settings .hasim-builder .hasim-builder-row { display: flex; align-items: center; }
.hasim-page-settings .hasim-builder .hasim-builder-title { width: 12em; margin-right: 6px; font-weight: normal; }
.hasim-lecture > .hasim-lecture-panel { margin-right: auto !important; }
.hasim-large .hasim-builder-title { height: auto; }
.hasim-large .hasim-builder-message pre { display: none; } /* The log shows the commands in full. */
`,""]),i.d(e,{},{A:o})},118(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* The caption of the cluster view; see caption.ts. It reserves a fixed height, so that the diagram does not move. */
.hasim-cluster-view .hasim-caption { flex: none; height: 3.75em; overflow: hidden auto; scrollbar-width: thin; font-size: 14px; line-height: 1.25; }
@container hasim-cluster-view (width < 520px) { .hasim-cluster-view .hasim-caption { height: 5em; font-size: 12px; } }
.hasim-cluster-view .hasim-headline { overflow-wrap: anywhere; }
.hasim-cluster-view .hasim-headline p { margin: 0; }
.hasim-cluster-view .hasim-name { white-space: nowrap; }
.hasim-cluster-view .hasim-question { color: var(--hasim-accent); }
/* The log line uses the proportional font, in which most messages fit. */
.hasim-cluster-view .hasim-log-line { display: block; padding: 0 .4em; overflow: hidden; text-overflow: ellipsis; white-space: nowrap;
  font: 11px/1.55 var(--jp-ui-font-family, sans-serif); background: var(--hasim-surface); border-left: 3px solid var(--hasim-border); }
.hasim-cluster-view .hasim-log-line:empty { display: none; }
`,""]),i.d(e,{},{A:o})},127(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* The card of a task or a question. The repeated class overrides Jupyter's rules for widgets and outputs. */
.hasim-card.hasim-card {
  display: flex; flex-direction: column; box-sizing: border-box; margin: 2px 0; overflow: hidden; outline: 0;
  border: 1px solid var(--hasim-divider); border-radius: 8px; color: var(--hasim-text); background: var(--hasim-background);
  font: 14px / 1.4 var(--jp-content-font-family, sans-serif);
  &:is([data-hasim-card="open"], :focus-visible) { border-color: var(--hasim-accent); }
  /* A step leaves room for the Skip link below it. */
  &:has(> .hasim-terminal, > * > .hasim-terminal-link) { max-height: max(420px, var(--hasim-viewport-height, 100vh) - var(--hasim-reserved, 16px)); }
  &.hasim-step { --hasim-reserved: 44px; }
  & :is(p, ul, ol, blockquote, table) { margin: 3px 0; }
  & :is(ul, ol) { padding-left: 22px; }
  & blockquote { padding-left: 8px; border-left: 3px solid var(--hasim-divider); }
  & :is(td, th) { padding: 1px 8px 1px 0; text-align: left; }
  & a { color: var(--hasim-accent); text-decoration: underline; }
  & :is(code, .hasim-markdown pre) { padding: 0 3px; border-radius: 3px; font-size: 13px; background: var(--hasim-surface); }
  & pre > code { padding: 0; font-size: 12px; }
  & pre { margin: 0; white-space: pre-wrap; overflow-wrap: anywhere; }
  & .hasim-card-transcript :is(pre, summary) { font: 12px / 1.35 var(--jp-code-font-family, monospace); color: inherit; background: none; }
}
.hasim-card-text { flex: 0 1 auto; min-height: 0; padding: 8px 12px 6px; overflow: auto; }
.hasim-card-title { margin-right: 4px; color: var(--hasim-accent); }
:is(.hasim-step, .hasim-predict) .hasim-card-instruction :is(.hasim-markdown, .hasim-markdown > p:first-child) { display: inline; }
.hasim-card-note { font-size: 13px; line-height: 1.3; color: var(--hasim-muted); }
.hasim-card-feedback:not(:empty) { margin-top: 5px; }
.hasim-card-goals > * { position: relative; padding-left: 20px; }
.hasim-card-goals [role="img"] { position: absolute; left: 0; }
.hasim-card-details { position: relative; flex: none; max-height: 350px; overflow: auto; }
.hasim-card-details:has(+ .hasim-terminal) { max-height: 112px; }
.hasim-card-details:not(:empty):has(+ * > .hasim-terminal-link) { flex-shrink: 10000; min-height: 48px; }
.hasim-card-hint { padding: 4px 12px; font-size: 13px; background: var(--hasim-accent-surface); }
.hasim-card-transcript { padding: 5px 12px; background: var(--hasim-surface); }
.hasim-card-transcript summary { cursor: pointer; overflow-wrap: anywhere; }

.hasim-card-footer, .hasim-card-choices { display: flex; flex: none; flex-wrap: wrap; gap: 4px 6px; align-items: center; }
.hasim-card-footer:has(> :not(:empty)) { padding: 6px 12px; }
.hasim-card-choices:not(:empty) { margin: 8px 0 4px; }
.hasim-card-actions { display: contents; }
.hasim-card-actions:last-child > button { margin-left: auto; }
.hasim-card-verdict { flex: 1 1 7em; font-size: 13px; line-height: 1.2; }
:is(.hasim-card-actions, .hasim-card-choices, .hasim-card-footer, .hasim-card-form) > button {
  min-height: 26px; padding: 2px 10px; border: 1px solid var(--hasim-divider); border-radius: 5px;
  color: inherit; background: var(--hasim-surface); font: inherit; font-size: 13px; cursor: pointer;
  &:enabled:hover { border-color: var(--hasim-accent); }
  &:focus-visible { outline: 2px solid var(--hasim-accent); outline-offset: 1px; }
  &:disabled { cursor: default; }
  &:disabled:not([aria-pressed="true"]) { opacity: .5; }
  &:is([aria-pressed="true"], .hasim-exercise-check:enabled) { border-color: var(--hasim-accent); color: var(--hasim-background); background: var(--hasim-accent); }
}

.hasim-card-form:not(:empty) {
  display: flex; flex: none; flex-wrap: wrap; gap: 2px 6px; align-items: end; padding: 0 12px 6px;
  & label { flex: 1 1 6em; min-width: 0; margin: 0; font-size: 12px; font-weight: 600; }
  & label:first-child { flex-basis: 11em; }
  & input {
    display: block; box-sizing: border-box; width: 100%; height: 26px; padding: 2px 6px;
    border: 1px solid var(--hasim-muted); border-radius: 5px; color: inherit; background: none;
    font: 13px var(--jp-code-font-family, monospace);
  }
  & input:focus-visible { outline: 2px solid var(--hasim-accent); outline-offset: -1px; }
  & .hasim-card-note { flex-basis: 100%; }
}

/* The card of a task, or the Board, closes its terminal. */
:is(.hasim-card, .hasim-terminal-slot) .hasim-terminal-close { display: none; }
/* The terminal shrinks before the text does, except for a full-screen program. */
.hasim-card-text:has(~ .hasim-terminal-full) { flex-shrink: 100000; }
.hasim-card > .hasim-terminal {
  --hasim-screen-height: calc(var(--hasim-output-height, 16px) + 7px);
  flex: 0 10000 auto; min-height: clamp(76px, var(--hasim-screen-height) + 24px, 108px);
  &.hasim-terminal-full { flex-shrink: 1; }
  & .hasim-terminal-body { flex: 1 1 auto; height: var(--hasim-screen-height); cursor: text; }
  & .hasim-terminal-screen { max-height: var(--hasim-screen-height); }
}

/* The line on how to run a notebook is for previews, which do not load this file. */
.hasim-preview-note { display: none; }

/* The folded text after a prediction. nbclassic removes the marker of a summary. */
.rendered_html summary { display: list-item; }
:is(.hasim-explanation, .hasim-follow-up) > summary { color: var(--hasim-accent); text-decoration: underline; cursor: pointer; }
`,""]),i.d(e,{},{A:o})},117(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* The cluster view. */
.hasim-cluster-view {
  --hasim-view-background: var(--jp-layout-color1, var(--hasim-background)); --hasim-view-foreground: var(--jp-ui-font-color1, var(--hasim-text));
  container: hasim-cluster-view / inline-size; position: relative; display: flex; flex-direction: column; height: 100%; box-sizing: border-box; padding: 4px 8px; outline-offset: -2px;
  color: var(--hasim-view-foreground); background: var(--hasim-view-background); font: 14px/1.4 var(--jp-ui-font-family, sans-serif);
}
.hasim-cluster-view *, .hasim-cluster-view *::before { box-sizing: border-box; }
/* The result of a prediction appears in both the widget and the saved output. Show only one copy. */
.jp-OutputArea:has(> * > .jp-RenderedHTML > figure.hasim-result) .hasim-prediction figure.hasim-result { display: none; }
.hasim-cluster-view .hasim-announcement { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }
/* The terms of the glossary; see terms.ts. */
.hasim-cluster-view ::highlight(hasim-term) { text-decoration: underline dotted; }
.hasim-term-tooltip {
  position: fixed; z-index: 10000; display: grid; gap: .5em; width: max-content; max-width: min(26em, 90vw); margin-top: 3px; padding: .5em .8em; pointer-events: none;
  border: 1px solid var(--hasim-border); border-radius: 6px; color: var(--hasim-text); background: var(--hasim-background);
  box-shadow: 0 3px 12px rgb(0 0 0 / 30%); font: 13px / 1.4 var(--jp-ui-font-family, sans-serif);
  & b { display: block; }
  &.large { font-size: 22px; }
}
`,""]),i.d(e,{},{A:o})},128(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`.hasim-commands { background: var(--hasim-background); color: var(--hasim-text); padding: 4px 8px; font: 14px/1.45 sans-serif; }
.hasim-command { display: flex; gap: 8px; align-items: baseline; margin: 2px 0; }
.hasim-command span { flex: 0 0 6em; color: var(--hasim-muted); }
.hasim-command code {
  flex: 0 1 auto; background: var(--hasim-surface); color: var(--hasim-text); border: 1px solid var(--hasim-divider); border-radius: 4px;
  padding: 1px 6px; font: 12.5px/1.35 'DejaVu Sans Mono', 'Noto Sans Mono CJK JP', monospace;
  white-space: pre-wrap; overflow-wrap: anywhere; user-select: all;
}
.hasim-command button { flex: 0 0 auto; font-size: 12px; cursor: pointer; }
.hasim-save-url .hasim-command span { display: none; }
.hasim-save-url .hasim-command code { white-space: nowrap; overflow: hidden; text-overflow: ellipsis; }
`,""]),i.d(e,{},{A:o})},119(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* The diagram; see diagram.ts. Lengths are in em, so that the font size scales it. Color is never the only indication of a state. */
.hasim-cluster-view .hasim-viewport { flex: 1 1 auto; height: 340px; min-height: 0; position: relative; overflow: hidden; display: flex; }
.hasim-cluster-view .hasim-diagram-placeholder { flex: 1; display: grid; place-items: center; border: 2px dashed var(--hasim-border);
  border-radius: 10px; font-size: 20px; text-align: center; padding: 20px; }
.hasim-setting { color: var(--hasim-muted); }
.hasim-setting > b { color: var(--hasim-ok); white-space: nowrap; }
.hasim-setting.maintenance { width: fit-content; padding: .1em .3em; border-radius: 4px; color: var(--hasim-background); background: var(--hasim-warning); }
.hasim-setting.maintenance > b { color: inherit; }
.hasim-setting.warning > b { color: var(--hasim-warning); }
.hasim-cluster-view .hasim-diagram {
  /* The scripts override these properties. */
  --hasim-columns: 1; --hasim-rows: 1; --hasim-vote-lines: 2; --hasim-card-height: 0em; --hasim-margin-height: 0em;
  --hasim-animation-delay: 0s; --hasim-countdown-fraction: 0; --hasim-text-scale: 1;
  --hasim-small-text: clamp(.85em, var(--hasim-min-font-size, 11px), 1em);
  container-type: size; position: absolute; inset: 0; isolation: isolate; line-height: 1.2;
  /* layout.ts reserves the height of each row. */
  display: grid; grid-template: 2.4em 1.4em minmax(0, auto) auto / minmax(0, 1fr); align-content: start;
  & .hasim-icon { width: 1.25em; height: 1.25em; flex: none; fill: none; stroke: currentColor; stroke-width: 1.8; stroke-linecap: round; stroke-linejoin: round; }

  /* Wires */
  & .hasim-wires { position: absolute; inset: 0; width: 100%; height: 100%; z-index: -1; overflow: visible; }
  & .hasim-wire { fill: none; stroke: var(--hasim-border); stroke-width: .1em; stroke-linejoin: round; }
  & .hasim-wire:is(.served, .mounted) { stroke: var(--hasim-ok); stroke-width: .22em; }
  & .hasim-wire.vote { stroke: var(--hasim-accent); stroke-width: .22em; }
  & .hasim-wire:is(.refused, .lost, .conflict, .fence, .boundary) { stroke: var(--hasim-error); stroke-width: .22em; }
  & .hasim-wire:is(.refused, .lost, .failed) { stroke-dasharray: .2em .4em; }
  & .hasim-wire.boundary { stroke-dasharray: .5em .3em; stroke-width: .25em; }
  & .hasim-wire.arrowhead { fill: var(--hasim-error); stroke: none; }

  & .hasim-diagram-header { display: grid; grid-template-columns: minmax(max-content, 1fr) auto minmax(min-content, 1fr); gap: .5em; align-items: center; min-height: 0; }
  & .hasim-settings { font-size: var(--hasim-small-text); }
  & .hasim-aside { grid-column: 3; justify-self: end; display: flex; gap: .3em; align-items: center; margin-right: 4px; font-size: var(--hasim-small-text); line-height: 1.1; }
  & .hasim-split { display: flex; gap: .3em; align-items: center; border-radius: .3em; color: var(--hasim-accent); }
  & .hasim-diagram-footer { grid-row: 4; display: grid; grid-template: minmax(0, auto) / 1fr auto 1fr; align-items: start; max-height: 5.9em; padding: 0 .4em;
    font-size: var(--hasim-small-text); line-height: 1.1; }
  & .hasim-diagram-footer:has(.hasim-device) { padding-top: .9em; }
  /* Without devices, the stopped resources use the lines that the votes leave empty. */
  &:not(:has(.hasim-devices > .hasim-device, .hasim-partition.framed)) .hasim-nodes { --hasim-vote-lines: 0; }
  & .hasim-devices { grid-column: 2; display: flex; gap: .8em; align-items: start; }

  /* The client and the devices */
  & :is(.hasim-client, .hasim-device) { display: flex; gap: .4em; align-items: center; padding: .1em .6em; border: 2px solid var(--hasim-border);
    border-radius: 1.1em; background: var(--hasim-view-background); }
  & .hasim-client { line-height: 1.05; min-height: 1.9em; }
  & .hasim-client > b { white-space: nowrap; }
  & .hasim-client { border: 2px var(--hasim-state-line) var(--hasim-state-color); color: var(--hasim-state-color); }
  & .hasim-device { border-radius: .35em; padding-inline: .4em; }
  & .hasim-device.disk { flex: none; }
  & .hasim-device.unneeded { border-color: transparent; color: var(--hasim-muted); }
  & .hasim-device.error { border-color: var(--hasim-error); color: var(--hasim-error); }
  & .hasim-device.accent { border-color: var(--hasim-accent); color: var(--hasim-accent); }
  & .hasim-device-note { display: block; }
  & .hasim-device:is(.error, .accent, .lost) .hasim-device-note { font-weight: 600; }
  & .hasim-device.lost .hasim-device-note { color: var(--hasim-error); }

  /* Nodes. The last row of their grid is for the votes. */
  & .hasim-nodes { --hasim-card-gap: 2.8em; grid-row: 3; display: grid; justify-content: center; gap: .3em var(--hasim-card-gap); padding: 0 .4em;
    --hasim-row-height: max(var(--hasim-card-height), (100cqh - var(--hasim-margin-height)) / var(--hasim-rows));
    grid-template: repeat(var(--hasim-rows), minmax(0, var(--hasim-row-height)))
      minmax(calc(var(--hasim-vote-lines) * 1.1 * var(--hasim-small-text) + .2em), max-content) / repeat(var(--hasim-columns), minmax(0, 28em)); }
  & .hasim-nodes.grid { --hasim-card-gap: 1.2em; }
  & .hasim-nodes.dense { --hasim-card-gap: .6em; }
  & .hasim-nodes:has(> .redundant) { --hasim-card-gap: 7em; }
  & .hasim-node-body { display: flex; flex-direction: column; gap: .2em; }
  & :is(.hasim-node.crowded .helper:not(.named), .crowded .shared > .hasim-resource-note, .hasim-shared-note:not(.crowded *)) { display: none; }
  & .hasim-shared-note { padding: 0 .3em; color: var(--hasim-view-foreground); font-size: var(--hasim-small-text); font-weight: 600; }
  & .condensed > :is(.hasim-node-body, .hasim-node-footer) { font-stretch: semi-condensed; line-height: 1; }
  & .hasim-node.condensed :is(.hasim-vacancy, .hasim-group:not(:has(.hasim-resource))) { display: none; }
  & .hasim-node { position: relative; display: flex; flex-direction: column; gap: .15em; min-width: 0; padding: 0 .4em .25em;
    border: 2px var(--hasim-state-line) var(--hasim-state-color); border-radius: .65em; background: var(--hasim-state-hatch), var(--hasim-view-background); }
  & .hasim-node-header { display: flex; flex-wrap: wrap; gap: 0 .4em; align-items: center; padding: .25em 0 .05em; }
  & :is(.hasim-node-name, .hasim-resource-id) { max-width: 100%; overflow-wrap: anywhere; }
  & .hasim-node-name { font-size: calc(var(--hasim-title-scale, 1) * 1em); }
  & .hasim-node-state { margin-left: auto; font-size: var(--hasim-small-text); color: var(--hasim-muted); text-align: right; }
  & .hasim-dc { font-size: clamp(.78em, var(--hasim-min-font-size, 11px), 1em); border: 1px solid var(--hasim-border); border-radius: .3em; padding: 0 .3em; text-decoration: none; }
  & .hasim-node:not(:hover, :focus-within) > * > .hasim-dc.receded { visibility: hidden; }
  & .grid .hasim-node.online:not(.remote, .guest) > * > .hasim-node-state { display: none; }
  & .hasim-node.remote { border-width: 4px; }
  & .hasim-node.remote.online { border-style: double; }
  & .hasim-node:not([data-hasim-node="online"]) > * > .hasim-node-state { color: var(--hasim-state-color); font-weight: 600; }
  & .hasim-node[data-hasim-node="inquorate"] { background: color-mix(in srgb, var(--hasim-warning-surface) 35%, var(--hasim-view-background)); }
  & .hasim-node:is(.off, .offline, .booting, .stopped) { color: var(--hasim-muted); background-color: var(--hasim-surface); }

  /* Resources */
  & :is(.hasim-resources, .hasim-group) { display: flex; flex-direction: column; gap: .2em; }
  & .hasim-group { padding: 0 .25em .25em; border: 1px solid var(--hasim-divider); border-radius: .5em; background: var(--hasim-surface); gap: .2em; }
  & .hasim-group-name { font-size: var(--hasim-small-text); color: var(--hasim-muted); overflow-wrap: anywhere; }
  & .hasim-resource { position: relative; display: flex; flex-wrap: wrap; gap: 0 .4em; align-items: center; min-width: 0; padding: .08em .35em;
    border: 1px var(--hasim-state-line) var(--hasim-state-color); border-left: .35em solid var(--hasim-state-color); border-radius: .4em;
    background: var(--hasim-state-hatch), var(--hasim-view-background); }
  & .hasim-resource.clone { margin: 0 .2em .2em 0; box-shadow: .2em .2em 0 -1px var(--hasim-view-background), .2em .2em 0 0 var(--hasim-border); }
  & .hasim-resource > .hasim-tag { font-size: var(--hasim-small-text); color: var(--hasim-muted); }
  & .hasim-resource-role { padding: 0 .4em; border-radius: .3em; font-size: var(--hasim-small-text); color: var(--hasim-muted); border: 1px solid var(--hasim-border); }
  & .promoted .hasim-resource-role { background: var(--hasim-state-color); border-color: var(--hasim-state-color); color: var(--hasim-view-background); font-weight: 600; }
  & .hasim-resource-note { margin-left: auto; font-weight: 400; overflow-wrap: anywhere; font-size: var(--hasim-small-text); text-align: right; }
  & .hasim-previous-node { flex: none; max-width: 100%; overflow-wrap: anywhere; color: var(--hasim-ok); font-size: var(--hasim-small-text); }
  & .hasim-resource.moved { font-weight: 700; }
  & .hasim-resource.selected, & .hasim-inactive-resource.selected { background: var(--hasim-accent-surface); }
  & .hasim-resource:not(.running) { color: var(--hasim-state-color); }
  & .hasim-resource:not(.running, .pending, .stopped) { font-weight: 600; }
  & :is(.hasim-node:is(.off, .booting), .hasim-node:is(.fencing, .unclean) .dead) .hasim-resource-note { display: none; }
  & .hasim-resource.dead .hasim-resource-id { text-decoration: line-through; }
  /* A helper that needs no attention is only a name. */
  & .hasim-node :is(.hasim-resource, .hasim-vacancy).helper { order: 1; align-self: start; margin: 0; padding: 0 .2em; border: 0; box-shadow: none; background: none;
    color: var(--hasim-muted); font-size: var(--hasim-small-text); font-weight: 400; }
  & .helper > :is(.hasim-icon, .hasim-tag, .hasim-previous-node, .hasim-resource-note, .hasim-countdown) { display: none; }
  & .hasim-restriction { padding: 0 .3em; color: var(--hasim-error); font-size: var(--hasim-small-text); overflow-wrap: anywhere; }
  & .hasim-restriction .hasim-resource-note { font-size: inherit; }
  & .hasim-restriction.allowed:has(.hasim-unmove)::before { content: "→ " / ""; }
  & .hasim-unmove { padding: 0 .3em; border: 0; border-radius: 4px; box-shadow: inset 0 0 0 1px; color: var(--hasim-accent); background: var(--hasim-background); font: inherit; cursor: pointer; }
  & .hasim-restriction.allowed { color: var(--hasim-warning); }
  & .hasim-inactive { display: flex; gap: .2em .5em; flex-wrap: wrap; align-items: center; max-height: 100%; padding: .1em .4em; overflow: hidden auto;
    border-radius: .4em; background: var(--hasim-warning-surface); font-weight: 600; }
  & .hasim-diagram-footer > .hasim-inactive { width: max-content; max-width: 22em; max-height: 2.9em; margin-right: 1.5em; }
  & .hasim-diagram-footer:has(> .hasim-devices:empty) > .hasim-inactive { max-width: calc(100cqw - 2.5em); }
  & .hasim-inactive-resource { border: 1px var(--hasim-state-line) var(--hasim-state-color); border-radius: .4em; padding: 0 .5em; }

  /* A vacancy keeps the place of a resource that is on the node at another moment of the animation. */
  & .hasim-vacancy { display: flex; gap: .4em; align-items: center; max-width: 100%; padding: .08em .35em; border: 1px solid; overflow: hidden; white-space: nowrap; visibility: hidden; }
  & .hasim-vacancy.clone { margin: 0 .2em .2em 0; }
  & .hasim-group:not(:has(.hasim-resource)) { visibility: hidden; }

  /* Messages take no space, so that nothing moves when they appear. */
  & .hasim-message { padding: 0 .55em; border-radius: .7em; background: var(--hasim-error); color: var(--hasim-view-background);
    font-size: max(var(--hasim-min-font-size, 11px), .85em); font-weight: 600; white-space: nowrap; pointer-events: none; }
  & .hasim-message.monitor { position: absolute; z-index: 2; top: calc(100% + .3em); right: .3em; }
  & .hasim-message.monitor::before { content: ""; position: absolute; bottom: 100%; right: 1em; border: .4em solid transparent; border-bottom-color: var(--hasim-error); }
  & .hasim-node-messages { position: absolute; z-index: 2; inset: auto .5em calc(100% - .15em); display: flex; gap: .3em; pointer-events: none; }
  & .hasim-link ~ .hasim-node > .hasim-node-messages { justify-content: end; }

  /* Facts, countdowns, votes and scores */
  & .hasim-node-footer { margin-top: auto; display: flex; flex-direction: column; gap: .15em; font-size: var(--hasim-small-text); line-height: 1.1; }
  & .hasim-node-footer:empty { display: none; }
  & .hasim-fact { display: flex; gap: .35em; color: var(--hasim-muted); overflow-wrap: anywhere; }
  /* In a narrow card, the icon takes room only from the first line. */
  & .grid .hasim-fact { display: block; }
  & .grid .hasim-fact > .hasim-icon { float: left; width: 1em; height: 1em; margin-right: .15em; }
  & .hasim-fact.ok { color: var(--hasim-ok); }
  & .hasim-fact.warning { color: var(--hasim-warning); }
  & .hasim-fact.error { color: var(--hasim-error); }
  & .hasim-countdown { display: inline-flex; gap: .3em; align-items: center; color: var(--hasim-view-foreground); font-weight: 600; font-variant-numeric: tabular-nums;
    overflow-wrap: anywhere; }
  & .hasim-countdown::before { content: ""; flex: none; width: 1.1em; height: 1.1em; padding: .12em; border: 1px solid; border-radius: 50%;
    background: conic-gradient(var(--hasim-accent) calc(var(--hasim-countdown-fraction) * 1turn), transparent 0) content-box; }
  & .hasim-fact .hasim-countdown { display: inline; }
  & .hasim-fact .hasim-countdown::before { display: inline-block; margin-right: .3em; vertical-align: top; }
  & .hasim-resource .hasim-countdown { margin-left: auto; font-size: var(--hasim-small-text); font-weight: 400; color: var(--hasim-muted); }
  & .hasim-resource .hasim-resource-note:empty + .hasim-countdown { margin-left: 0; }
  & .hasim-votes { --hasim-vote-color: var(--hasim-ok); display: flex; flex-wrap: wrap; gap: 0 .45em; align-items: center; justify-content: center;
    text-align: center; }
  & .hasim-votes.inquorate { --hasim-vote-color: var(--hasim-warning); }
  & .hasim-votes b { color: var(--hasim-vote-color); }
  & .hasim-votes-note { color: var(--hasim-accent); }
  & .hasim-vote-marks { display: flex; gap: .18em; }
  & .hasim-vote-marks i { width: .85em; height: .85em; border-radius: 50%; background: var(--hasim-vote-color); }
  & .hasim-vote-marks .device { border-radius: .1em; background: var(--hasim-accent); }
  & .hasim-vote-marks .missing { background: none; border: 1px solid var(--hasim-muted); }
  & .hasim-score { padding: .15em .45em .25em; border-radius: .4em; background: var(--hasim-accent-surface); color: var(--hasim-view-foreground); }
  & .hasim-score.chosen { box-shadow: inset 0 0 0 2px var(--hasim-accent); }
  & .hasim-score.outdated { visibility: hidden; }
  & .hasim-score-total { display: flex; gap: .4em; justify-content: space-between; align-items: baseline; overflow-wrap: anywhere; }
  & .hasim-score-total b { flex: none; font-size: 1.35em; color: var(--hasim-accent); }
  & .negative .hasim-score-total b { color: var(--hasim-error); }
  & .hasim-score-term { display: flex; gap: .4em; font-size: clamp(.95em, var(--hasim-min-font-size, 11px), 1em); overflow-wrap: anywhere; }
  & .hasim-score-term b { flex: none; }

  /* Links and partitions */
  & .hasim-link { position: relative; grid-area: 1 / 1; justify-self: end; width: var(--hasim-card-gap); margin-right: calc(-1 * var(--hasim-card-gap));
    display: flex; flex-direction: column; justify-content: center; gap: 1em; }
  & .hasim-nodes > .hasim-link.cut::before { content: ""; position: absolute; inset: 0 auto 0 calc(50% - .125em); border-left: .25em dashed var(--hasim-error); }
  & .hasim-link-line { position: relative; display: flex; flex-direction: column; align-items: center; color: var(--hasim-muted); }
  & .hasim-cable { display: grid; place-items: center; width: 100%; min-height: 1.2em; background: linear-gradient(var(--hasim-border) 0 0) center / 100% 2px no-repeat; }
  & .hasim-link-name { font-size: var(--hasim-small-text); text-align: center; background: var(--hasim-view-background); }
  & .hasim-link-line.surviving { color: var(--hasim-ok); font-weight: 600; }
  & .hasim-link-line.surviving .hasim-cable { background: linear-gradient(var(--hasim-ok) 0 0) center / 100% .25em no-repeat; }
  & .hasim-link-line.cut { color: var(--hasim-error); font-weight: 700; }
  & .hasim-link-line.cut .hasim-cable { background: linear-gradient(var(--hasim-error) 0 0) center / 100% .2em no-repeat; }
  & .hasim-cable .hasim-icon { width: 2em; height: 2em; padding: .35em; border-radius: 50%; background: var(--hasim-error); color: var(--hasim-view-background);
    stroke-width: 2.2; box-shadow: 0 0 0 .2em var(--hasim-view-background); }
  & .hasim-partition { display: flex; gap: .4em; justify-content: center; align-items: end; min-width: 0; margin: -.3em -.3em 0; padding: 0 .2em;
    border: 2px solid transparent; border-radius: .9em; font-size: var(--hasim-small-text); line-height: 1.1; }
  /* A frame encloses the cards, and its votes size the row below them. */
  & .hasim-nodes > .hasim-partition { display: grid; grid-template-rows: subgrid; row-gap: normal; align-items: start; }
  & .hasim-nodes > .hasim-partition > * { grid-row: 2; }
  & .hasim-partition > * { min-height: calc(var(--hasim-vote-lines) * 1.1em); align-content: center; }
  & .hasim-partition:not(.framed) > * { min-height: 0; background: var(--hasim-view-background); }
  & .hasim-partition.framed { border-color: var(--hasim-border); }
  & .hasim-partition.framed.inquorate { border-color: var(--hasim-warning); }
  & .hasim-partition-list { grid-area: -2 / 1 / -1 / -1; display: flex; gap: .6em; justify-content: safe center; overflow: auto hidden; }
  & .hasim-partition-list > .hasim-partition { margin: 0; align-items: center; }
  & .hasim-partition-label { flex: none; display: inline-grid; place-items: center; width: 1.3em; }
  & .hasim-broken-link { padding: .1em .3em; border: 2px dashed var(--hasim-error); border-radius: .55em; color: var(--hasim-error); font-weight: 600; }

  /* At compact density and in a crowded card, resources are side by side, and only abnormal states have a label. */
  &:not([data-density="full"]), & .crowded {
    & .hasim-node { gap: .15em; padding: 0 .25em .25em; }
    & .hasim-node-header { padding-top: .1em; column-gap: .25em; }
    & :is(.hasim-resource > .hasim-icon, .hasim-node-header > .hasim-icon, .hasim-tag, .hasim-resource-note:empty, .hasim-resource:not(.promoted) .hasim-resource-role),
    & .hasim-node.online:not(.remote, .guest) > * > .hasim-node-state { display: none; }
    & :is(.hasim-resources, .hasim-group) { flex-flow: row wrap; gap: .18em; align-items: center; }
    & .hasim-group { padding: .12em; max-width: 100%; }
    & .hasim-resource { padding: 0 .2em; border-left-width: 1px; max-width: 100%; }
    & .dense :is(.hasim-score-term, .hasim-score-total span, .hasim-group-name, .hasim-previous-node, .hasim-fact:not(.ok, .warning, .error), .hasim-resource:not(.dead) .hasim-countdown) { display: none; }
    & .hasim-vacancy { padding: 0 .2em; }
    & .hasim-vacancy > .hasim-icon { display: none; }
    & .dense .hasim-score { position: absolute; top: .1em; right: .2em; padding: 0 .3em; font-size: var(--hasim-small-text); }
    & .dense .hasim-node:has(.hasim-score) .hasim-node-header { padding-right: 3.2em; }
  }

  /* A tight diagram gives the cards all the room that the other parts do not fill. */
  &.tight {
    grid-template-rows: 2.4em 1.1em minmax(0, 1fr) auto;
    &.clientless {
      grid-template-rows: auto .5em minmax(0, 1fr) auto;
      & .hasim-diagram-header { display: flex; justify-content: space-between; }
      & .hasim-settings { display: flex; flex-wrap: wrap; column-gap: 1em; }
      & .hasim-aside { flex: none; }
    }
    & .hasim-nodes { --hasim-vote-lines: 0; --hasim-row-height: 1fr; padding: 0 .3em; }
    & .hasim-nodes.grid { --hasim-card-gap: .6em; }
    & .hasim-diagram-footer { display: flex; flex-direction: column; align-items: center; max-height: none; padding-top: 0; }
    & .hasim-diagram-footer > .hasim-inactive { max-width: 100%; max-height: 25cqh; margin: 0; font-size: calc(var(--hasim-text-scale) * 1em); }
    & .hasim-inactive > .hasim-inactive-resource:not(.named) { order: 1; }
    & .hasim-devices { gap: 0 .3em; font-stretch: semi-condensed; }
    & .hasim-device { margin-top: .4em; padding: 0 .2em; }
    /* Three devices have room only for their titles, and a longer row of idle fence devices only for their icons. */
    & .hasim-devices.three .hasim-icon { display: none; }
    & .hasim-devices.many { flex-wrap: wrap; justify-content: center; }
    & .hasim-devices.many > .fence .hasim-device-title:only-child { display: none; }
  }

  /* What a full card gives up, in the order of fit.ts. A resource that is \`named\` always keeps its name. */
  & .hasim-node.squeezed {
    &, & > .hasim-node-footer { gap: 0; }
    & .hasim-countdown::before { width: 1em; height: 1em; }
    &.fencing > * > .hasim-node-state { display: none; } /* a fact on the card says the same */
  }
  & .bare .hasim-detail, & .bare .hasim-previous-node, & .bare.fencing > * > .hasim-node-state { display: none; }
  & .plain {
    & .hasim-fact.idle { display: none; }
    & .hasim-resources, & .hasim-group, & .hasim-node-body { gap: .1em; }
    & .hasim-resource.clone { margin: 0 .1em .1em 0; box-shadow: .1em .1em 0 0 var(--hasim-border); }
    & .hasim-resource-role { padding: 0 .15em; }
    & .hasim-restriction { padding: 0; }
    & > .hasim-node-header { font-size: calc(max(var(--hasim-text-scale), .8) * 1em); font-stretch: semi-condensed; }
    & > .hasim-node-header > .hasim-node-name { font-size: min(1em, var(--hasim-title-scale, 1) / max(var(--hasim-text-scale), .8) * 1em); }
    & > .hasim-node-body { font-size: calc(var(--hasim-text-scale) * 1em); }
    & > .hasim-node-footer { font-size: calc(var(--hasim-text-scale) * var(--hasim-small-text)); }
  }
  & .ungrouped:not(.squared) .hasim-group-name:not(.named) { display: none; }
  & .hasim-node .hasim-group-name.named { display: block; }
  & .hasim-node .hasim-resource.square {
    width: 1em; height: 1em; padding: 0; border-radius: .2em; background: var(--hasim-ok);
    &:is(.pending, .stopped) { background: none; }
    & > * { display: none; }
  }
  /* The resources scroll before the notes do. Links and names come first. */
  & .overflowing {
    & > .hasim-node-body, & > .hasim-node-footer, & > * > .hasim-resources { overflow: hidden auto; scrollbar-width: thin; padding-bottom: .15em; }
    & > .hasim-node-body { flex-shrink: 100; min-height: 1.6em; }
    & > * > .hasim-resources { min-height: 1.3em; }
    & .hasim-restriction.linked, & .hasim-resource.named { order: -1; }
  }

  & :is([data-hasim-selection], [data-hasim-default-selection]) { cursor: pointer; }
  & :is([data-hasim-selection]:not(.hasim-node-header):hover, [data-hasim-selection]:is(:focus-visible, [aria-expanded="true"]),
    .hasim-node:hover:not(:has(:is([data-hasim-selection]:not(.hasim-node-header), .hasim-node):hover))) { outline: 3px solid var(--hasim-accent); outline-offset: 1px; }
}
@media (prefers-reduced-motion: no-preference) {
  /* Repainting a wire continuously uses half a CPU core, so animate only during playback and not while the kernel computes it. */
  .hasim-cluster-view[data-hasim-playing="true"]:not(.incomplete) {
    & .hasim-resource.pending { animation: hasim-pulse 1s ease-in-out var(--hasim-animation-delay) infinite alternate; }
    & .hasim-wire:is(.served, .fence.pending) { stroke-dasharray: 9 7; animation: hasim-flow 1s linear var(--hasim-animation-delay) infinite; }
  }
  @keyframes hasim-pulse { to { opacity: .55; } }
  @keyframes hasim-flow { to { stroke-dashoffset: -16; } }
}
`,""]),i.d(e,{},{A:o})},133(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* The panel that shows the Boards beside a notebook. */
.hasim-dock { container: hasim-dock / inline-size; display: flex; flex-direction: column; overflow: hidden; background: var(--jp-layout-color1); border-left: 1px solid var(--jp-border-color2); }
.hasim-dock-split { contain: strict; }
.hasim-dock > :not(.hasim-dock-bar) { flex: 1 1 0; min-height: 0; }
.hasim-dock .hasim-controls.widget-vbox { height: 100%; border: 0; }
.hasim-dock-bar:empty { display: none; }
.hasim-dock-bar { flex: none; display: flex; gap: 6px; flex-wrap: wrap; padding: 4px 10px 0; }
.hasim-dock-bar > button { font: inherit; color: var(--jp-ui-font-color1); background: var(--jp-layout-color2);
  border: 1px solid var(--jp-border-color1); border-radius: 6px; padding: 2px 10px; cursor: pointer; }
.hasim-dock-bar > button[aria-pressed="true"] { background: var(--jp-layout-color1); border-width: 2px; font-weight: 700; }
.hasim-fullscreen { position: fixed; inset: 0; z-index: 9000; border: 0; }
.hasim-fullscreen .hasim-dock-bar { display: none; }
.hasim-dock > .hasim-loading { visibility: hidden; }
.hasim-disconnected > :not(.hasim-dock-bar), .hasim-offline .hasim-live:not(.hasim-live *) { filter: grayscale(1); opacity: .45; pointer-events: none; }
.hasim-disconnected .jupyter-widgets-disconnected::before { display: none !important; }
.hasim-dock-top { border-left: 0; border-bottom: 1px solid var(--jp-border-color2); }
.hasim-docked .jp-OutputArea :not(.hasim-embedded) > .hasim-controls { display: none; }
/* A cell keeps its figure for export, but does not repeat what the learner has watched on the Board; see cell_queue.ts. */
@media screen { .hasim-connected .hasim-watched .hasim-result[data-hasim-on-board] > :is(img, small) { display: none; } }
/* A stored figure is light. Invert its brightness in the dark theme, but keep its hues. */
@media screen { [data-jp-theme-light="false"] :is(.hasim-result > img, .hasim-more-plots img) { filter: invert(.93) hue-rotate(180deg); } }
.hasim-dock-placeholder { padding: 4px 0; color: var(--jp-ui-font-color2); font-size: var(--jp-ui-font-size1); }
`,""]),i.d(e,{},{A:o})},131(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* The playground's sliders for failure rates, with the expected downtime and its causes. */
.hasim-downtime {
  --jp-widgets-inline-height: 24px;
  color: var(--hasim-text);
  & .hasim-downtime-controls > * { width: auto; max-width: 42em; margin-block: 0; }
  & .hasim-downtime-controls .widget-label { flex: none; width: 14em; text-align: left; }
  & .hasim-downtime-controls .widget-readout { flex: none; width: 8.5em; max-width: none; height: auto; margin-left: 1em; text-align: left; }
  & .hasim-downtime-controls select { flex: none; width: auto; }
  & .hasim-downtime-plot { flex: none; max-width: 56em; margin-top: 8px; overflow: hidden; }
  /* The delay keeps the plot from flickering while a slider is dragged. */
  & .hasim-plot[aria-busy="true"] .hasim-plot-image { opacity: .6; transition: opacity 0s .2s; }
  /* Without notes, the image is about an earlier configuration. */
  &:has(.hasim-downtime-notes > .widget-html-content:empty) .hasim-plot-image > svg { visibility: hidden; }
  & .hasim-downtime-bar { flex-wrap: nowrap; align-items: center; max-width: 56em; }
  & .hasim-downtime-bar > .widget-html { flex: 1 1 0; }
  & .widget-html > .widget-html-content { line-height: 1.35; }
  & table { width: 100%; max-width: 56em; border-collapse: collapse; font-size: var(--jp-widgets-font-size); }
  & :is(th, td) { padding: 1px 4px; text-align: left; }
  & thead th { border-bottom: 1px solid var(--hasim-divider); font-weight: normal; color: var(--hasim-muted); }
  & tr > :not(:first-child) { text-align: right; white-space: nowrap; }
  & thead tr > :not(:first-child) { white-space: normal; }
  & td button { padding: 1px 0; border: 0; font: inherit; text-align: left; text-decoration: underline; color: var(--hasim-accent); background: none; cursor: pointer; }
  & td button:focus-visible { outline: 2px solid var(--hasim-accent); }
  & tr:has([aria-current="true"]) { background: var(--hasim-accent-surface); }
  & .hasim-downtime-notes .widget-html-content { margin-top: 4px; color: var(--hasim-muted); }
}
`,""]),i.d(e,{},{A:o})},121(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* Large mode, for a projector: the note, the cluster view, the plots and one row of buttons fill the window. */
.hasim-large {
  --hasim-large-font-size: max(20px, min(3.5vh, 2.4vw));
  --hasim-min-font-size: max(20px, .79 * var(--hasim-large-font-size));
  --jp-widgets-font-size: var(--hasim-min-font-size);
  --jp-widgets-inline-height: calc(1.4 * var(--hasim-large-font-size));
  box-sizing: border-box; width: 100%; overflow: hidden; padding: 1.2vh 2vw; gap: .8vh 1vw;
  background: var(--jp-layout-color1, var(--hasim-background));
}
.hasim-large.hasim-controls { height: 100vh; display: grid;
  --hasim-min-plot-width: 420px; /* the narrowest image of plot_size.ts, enlarged */
  grid-template: "note note" auto "diagram plots" minmax(0, 1fr) "diagram log" auto "bar bar" auto / minmax(0, 58fr) minmax(var(--hasim-min-plot-width), 42fr); }
.hasim-large > :last-child { position: absolute; } /* the input listener */
.hasim-large.hasim-controls:not(.hasim-what-if-open):has(.hasim-nodes > :nth-child(4 of .hasim-node)) { grid-template-columns: minmax(0, 64fr) minmax(var(--hasim-min-plot-width), 36fr); }
/* Unless a panel needs its height, the plots span the window, and the texts stand beside the diagram. */
.hasim-large.hasim-controls:not(.hasim-what-if-open, .hasim-terminal-open):not(:has(.hasim-page, .hasim-shows-placement)) {
  --hasim-text-width: 34%; --hasim-plots-height: 34vh;
  grid-template: "diagram note" auto "diagram caption" auto "diagram log" minmax(8vh, 1fr)
    "plots plots" minmax(var(--hasim-plots-height), calc(var(--hasim-plots-height) + var(--hasim-spare-height)))
    "bar bar" auto / minmax(0, 1fr) var(--hasim-text-width) !important;
  @media (width < 1240px) {
    --hasim-plots-height: 32vh;
    &:has(.hasim-nodes > :nth-child(3 of .hasim-node)) { --hasim-text-width: 28%; }
  }
  &:has(.hasim-nodes > :nth-child(4 of .hasim-node)) { --hasim-text-width: 26%; --hasim-plots-height: 37vh; }
  & .hasim-nodes:has(> :nth-child(4 of .hasim-node)) { --hasim-card-gap: .6em; }
  & .hasim-diagram-pane, & .hasim-cluster-view { grid-area: 1 / 1 / 4 / 3; display: grid; grid-template: subgrid / subgrid; contain: none; container-type: normal; }
  & .hasim-cluster-view .hasim-viewport { grid-area: 1 / 1 / 4 / 2; max-height: var(--hasim-wanted-height, none); }
  & .hasim-cluster-view .hasim-caption { grid-area: 2 / 2; height: auto; min-height: 0; }
  & :is(.hasim-note-bar, .hasim-output) { z-index: 1; }
  /* The output gets the room that the caption leaves. */
  & .hasim-output { height: auto; min-height: 0; max-height: none; container-type: size; }
  & .hasim-output > .widget-html-content { flex: none; }
  & .hasim-log { max-height: 100cqh; }
  & .hasim-note-bar { font-size: var(--hasim-min-font-size); }
  & .hasim-stepper { position: absolute; gap: .5em; }
  & .hasim-stepper button { height: 1.35em; }
}
.hasim-large .hasim-note-bar { grid-area: note; font-size: var(--hasim-large-font-size); }
.hasim-large > * { margin: 0; }
.hasim-large.hasim-controls > :is(.hasim-pictures, .hasim-status-bar) { display: contents; }
.hasim-large .hasim-autosave { display: none !important; }
.hasim-large .hasim-diagram-pane { display: flex; }
.hasim-large.hasim-controls .jupyter-button { height: var(--jp-widgets-inline-height); line-height: var(--jp-widgets-inline-height); padding: 0 .8em; }
/* The toolbar lies over the gap between the lecture's navigation and its two icons. */
.hasim-large.hasim-controls :is(.hasim-lecture, .hasim-toolbar) {
  --jp-widgets-font-size: clamp(20px, 1.56vw, var(--hasim-min-font-size));
  grid-area: bar; align-self: start; justify-content: end; font-size: var(--jp-widgets-font-size);
  & > .jupyter-button { padding: 0 calc(.35 * var(--jp-widgets-font-size)); border-radius: 5px; }
}
.hasim-large.hasim-controls > .hasim-toolbar { z-index: 1; margin: 0 4.4em 0 19.5em; padding: 0; }
.hasim-large.hasim-controls > .hasim-toolbar > * { margin: 2px; }
@media (width >= 1240px) {
  /* In Japanese, the lecture's navigation is narrower and the toolbar is wider. */
  .hasim-large.hasim-controls.hasim-scripted:has(.hasim-cluster-view:lang(ja)) > .hasim-toolbar { margin-left: 16em; }
  .hasim-large.hasim-controls:not(.hasim-scripted) > .hasim-toolbar { margin-left: 8em; }
  .hasim-large.hasim-controls:not(.hasim-scripted):has(.hasim-lecture-panel) > .hasim-toolbar { margin-left: 14em; }
}
@container (width < 42em) {
  .hasim-large .hasim-toolbar > .hasim-action-terminal { display: flex; align-items: center; font-size: 0; }
  .hasim-large .hasim-toolbar > .jupyter-button.hasim-action-terminal > i { display: block; margin: 0; }
  .hasim-large .hasim-toolbar > .hasim-action-kill > i { display: none; }
}
.hasim-large .hasim-lecture > :is(.hasim-lecture-back, .hasim-lecture-both, .hasim-lecture-text) {
  display: flex; align-items: center; font-size: 0;
  & > i { margin: 0; font-size: var(--jp-widgets-font-size); }
}
.hasim-large .hasim-lecture > .hasim-lecture-reveal { margin-right: auto; }
@media (width < 1240px) {
  .hasim-large.hasim-controls > .hasim-toolbar { margin: calc(var(--jp-widgets-inline-height) + 4px) 0 0; }
}
.hasim-large .hasim-lecture-position { flex: 1 1 0; min-width: 6.5em; height: auto; margin-inline: .6em; }
.hasim-large .hasim-lecture-position > .widget-html-content { align-self: center; line-height: 1.2; }
.hasim-large .hasim-note { margin: 0; padding-block: 0; line-height: 1.2; }
/* The height is fixed, so that output takes no room from the plot. A click opens all of it in a panel. */
.hasim-large .hasim-output { grid-area: log; margin: 0; height: 11.5vh; overflow: auto; display: flex; flex-direction: column-reverse; }
.hasim-large .hasim-log { padding: .2em .3em; border: 1px solid var(--hasim-divider); border-radius: 4px; background: var(--hasim-surface);
  white-space: pre-wrap; overflow-wrap: anywhere; font-size: var(--hasim-min-font-size); line-height: 1.2; }
.hasim-large .hasim-log { display: flex; flex-direction: column; box-sizing: border-box; max-height: 11.5vh; overflow: auto; }
.hasim-large .hasim-log > samp { flex: none; }
/* A scene omits routine output. The audience is meant to read the rest, so it gets more room. */
.hasim-large.hasim-on-script {
  & .hasim-output { height: auto; min-height: 11.5vh; }
  & :is(.hasim-output, .hasim-log) { max-height: 36vh; }
  & .hasim-log > samp { display: flex; flex: initial; flex-direction: column-reverse; overflow: auto; }
  /* Many commands would leave no room for the result, so the first ones scroll out of view instead. */
  & .hasim-output .hasim-log:has(> :nth-child(3 of span)) {
    max-height: none !important;
    & > samp { flex: none; max-height: 4.8em; }
  }
  /* More text fits in a proportional font; see room.ts. */
  & .hasim-output .hasim-log.crowded {
    --hasim-output-scale: 1;
    max-height: none !important; padding: 0 .2em .05em; overflow: clip; white-space: pre-line; letter-spacing: -.02em;
    font: semi-condensed calc(var(--hasim-output-scale) * var(--hasim-min-font-size)) / 1 var(--jp-ui-font-family, sans-serif);
    & > samp { flex: none; max-height: none !important; overflow: visible; }
    &:has(> samp) > span { color: var(--hasim-muted); }
  }
}
.hasim-large .hasim-page:not(.hasim-page-terminal, .hasim-page-what_if) :not(svg, svg *) { font-size: var(--jp-widgets-font-size) !important; line-height: 1.45; }
.hasim-large:has([data-hasim-playing="true"]) .hasim-log { visibility: hidden; }

.hasim-large .hasim-cluster-view { height: auto; gap: .8vh; flex: 1; min-width: 0; padding: 0; outline-offset: 3px; }
.hasim-large .hasim-cluster-view:not(.tabbed) { outline: none; }
.hasim-large .hasim-cluster-view .hasim-caption { height: 4.8em; font-size: var(--hasim-min-font-size); line-height: 1.2; }
.hasim-large.hasim-bilingual .hasim-cluster-view .hasim-caption { height: 7.2em; }
.hasim-large .hasim-cluster-view .hasim-log-line { font-size: 1em; }
.hasim-large .hasim-cluster-view .hasim-viewport { flex: 1 1 0; height: auto; word-break: keep-all; }
.hasim-large .hasim-cluster-view .hasim-device.gateway.unneeded:not(:only-child) .hasim-device-title { display: none; }
@container (width < 35em) { .hasim-large .hasim-diagram:lang(ja) .hasim-device.gateway.unneeded .hasim-device-title { display: none; } }
/* A shared disk is wide. It may take more lines beside the placement graph, and in Japanese, whose labels are wider. */
.hasim-large .hasim-cluster-view .hasim-devices:has(> .disk) { gap: .3em; }
.hasim-large:has(.hasim-shows-placement) .hasim-device.disk, .hasim-large .hasim-diagram:lang(ja) .hasim-device.disk { flex: initial !important; overflow-wrap: anywhere; }
/* A long name wraps, so that the back row can read it. It gets smaller only on a card that lacks the height. */
.hasim-large .hasim-node:not(.low-title) > .hasim-node-header { --hasim-title-scale: 1; }
`,""]),i.d(e,{},{A:o})},135(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* CodeMirror detects wrapping from the computed style. */
.hasim-notebook .jp-Cell .jp-InputArea .cm-content { white-space: break-spaces; overflow-wrap: anywhere; flex-shrink: 1; }
.hasim-notebook :is(.jp-MarkdownOutput pre > code, .jp-OutputArea-output pre) {
  white-space: pre-wrap; word-break: normal; overflow-wrap: anywhere; }
.hasim-shell .jp-InputArea .cm-line span { color: inherit; font-weight: inherit; font-style: inherit; }
/* JupyterLab links the URLs in an output, but a simulated address may belong to a real host. */
.hasim-shell .jp-RenderedText pre a:any-link { color: inherit; pointer-events: none; }
.hasim-unbroken { white-space: nowrap; }
.hasim-withheld { display: none !important; }
/* The line above a cell that an update has affected; see updates.ts. */
.jp-Cell[data-hasim-note]::before { content: attr(data-hasim-note); display: block; margin: 0 0 4px 10px; color: var(--hasim-accent); font: 14px / 1.4 var(--jp-ui-font-family); }

/* A lesson; see lesson_flow.ts. The cells that the learner adds keep Jupyter's look. */
.hasim-lesson :is(.jp-Notebook-footer, [data-jp-item-name="cellType"], [data-jp-item-name="restart-and-run"]) { display: none !important; }
.hasim-lesson .jp-Notebook .jp-Cell[data-hasim-cell] {
  position: relative;
  outline: none; /* the bar on the left marks the selected cell */
  box-shadow: none !important;
  & :is(.jp-InputPrompt, .jp-OutputPrompt, .jp-OutputArea-promptOverlay, .jp-cell-toolbar, .jp-collapseHeadingButton) { display: none; }
  & .jp-Collapser { flex-basis: 3px; margin-right: 7px; pointer-events: none; }
  & .jp-Collapser::before { content: none; }
  & .jp-InputArea-editor { border-radius: 4px; }
  & .jp-InputArea .cm-line:first-child { padding-right: 76px; }
  & .hasim-magic-line { padding-bottom: 4px; color: var(--hasim-muted); font-family: var(--jp-ui-font-family); }
  &:is([data-hasim-cell="setup"], [data-hasim-cell="step"], [data-hasim-cell="exercise"]) > .jp-Cell-inputWrapper { display: none; }
  & .jp-OutputArea-child:has(> .hasim-dock-placeholder) { display: none; }
}
/* The folds are for viewers without the extension. */
@supports selector(::details-content) {
  .hasim-lesson :is(.hasim-explanation, .hasim-follow-up)::details-content { content-visibility: visible; }
  .hasim-lesson :is(.hasim-explanation, .hasim-follow-up) > summary { display: none; }
}
/* A question that is asked again does not withhold the rest of the lesson, but its explanation has the answer. */
[data-hasim-cell="question"][data-hasim-state="open"]:has(.hasim-live:not(.jupyter-widgets-disconnected)) {
  :is(&, & + .jp-CodeCell) + .jp-MarkdownCell .jp-RenderedMarkdown:has(.hasim-explanation) { display: none; }
}

.hasim-cell-controls { display: none; }
.hasim-lesson .hasim-cell-controls { display: flex; gap: 12px; align-items: baseline; margin-left: 10px; font: 14px / 1.4 var(--jp-ui-font-family); }
.hasim-run { margin-top: 4px; padding: 3px 14px; border: 1px solid var(--hasim-accent); border-radius: 6px; color: var(--hasim-accent);
  background: var(--hasim-background); font: inherit; font-weight: 600; cursor: pointer; }
.hasim-run:hover { background: var(--hasim-accent-surface); }
[data-hasim-cell="exercise"][data-hasim-state="new"] .hasim-run { color: var(--hasim-background); background: var(--hasim-accent); }
[data-hasim-state="running"] .hasim-run, .hasim-offline .hasim-run { opacity: .5; pointer-events: none; }
:is([data-hasim-cell="shell"], [data-hasim-cell="python"]) {
  & .hasim-run { position: absolute; z-index: 2; top: 8px; right: 9px; margin: 0; padding: 1px 12px; font-size: 13px; }
  &[data-hasim-state="new"] .hasim-run { color: var(--hasim-background); background: var(--hasim-accent); }
}
:is([data-hasim-cell="step"], [data-hasim-cell="question"])[data-hasim-state="finished"] .hasim-run,
[data-hasim-cell]:not([data-hasim-cell="shell"], [data-hasim-cell="python"]):has(.hasim-live:not(.jupyter-widgets-disconnected)) .hasim-run,
.hasim-docked [data-hasim-cell="setup"][data-hasim-state="finished"] .hasim-run { display: none; }
.hasim-lesson .jp-Cell.hasim-skipped[data-hasim-cell="question"][data-hasim-state="finished"] .hasim-run { display: block; }
.hasim-lesson .jp-Cell[data-hasim-cell="step"][data-hasim-state="finished"]:has(.hasim-card-retry):not(:has(.hasim-live:not(.jupyter-widgets-disconnected))) .hasim-run { display: block; }
/* The link above the table of the course index, and that to the next lesson, which is plain while an exercise is left. */
.hasim-lesson [data-hasim-cell="setup"] .hasim-markdown > p:has(+ table) a:any-link,
.hasim-lesson:not(:has([data-hasim-cell="exercise"]:not([data-hasim-state="finished"]))) .hasim-next a:any-link {
  display: inline-block; padding: 5px 14px; border-radius: 6px; color: var(--hasim-background);
  background: var(--hasim-accent); font-weight: 600; text-decoration: none; }
.hasim-continues { display: none; margin-top: 4px; color: var(--hasim-muted); }
.hasim-stop:is([data-hasim-state="open"], [data-hasim-cell="shell"], [data-hasim-cell="python"], .hasim-waiting[data-hasim-state="new"]) .hasim-continues { display: block; }
.hasim-stop.hasim-waiting:is([data-hasim-cell="step"], [data-hasim-cell="question"])[data-hasim-state="new"] :is(.hasim-run, .jp-Cell-inputWrapper) { display: none; }
.hasim-lesson .hasim-stop[data-hasim-cell]:has(.hasim-deferral) .hasim-continues { display: none; }
.hasim-skip { margin-left: 6px; padding: 0; border: 0; color: inherit; background: none; font: inherit; text-decoration: underline; cursor: pointer; }
/* JupyterLab adds a blank screen below the last cell, into which the open card could be scrolled out of sight. */
.hasim-lesson .jp-Notebook.jp-mod-scrollPastEnd > .jp-WindowedPanel-outer::after { min-height: 40%; }
`,""]),i.d(e,{},{A:o})},129(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* A message about the page itself, with the buttons that act on it. */
.hasim-notice { display: flex; flex: 1; flex-wrap: wrap; align-items: center; gap: 6px 10px; box-sizing: border-box; padding: 8px 12px;
  border-left: 4px solid var(--hasim-accent); color: var(--hasim-text); background: var(--hasim-accent-surface); font: 14px / 1.4 var(--jp-ui-font-family, sans-serif); }
.hasim-notice > button { padding: 3px 12px; border: 1px solid var(--hasim-border); border-radius: 6px; color: inherit; background: var(--hasim-background); font: inherit; cursor: pointer; }
.hasim-notice > button:first-of-type { border-color: var(--hasim-accent); font-weight: 700; }
.hasim-notice > button:disabled { opacity: .5; cursor: progress; }
/* A notebook's header takes the minimum height of its content. */
.hasim-notice.hasim-incompatible { min-height: 56px; overflow-y: auto; }
.hasim-notice.hasim-backup-result { flex-wrap: nowrap; align-items: safe center; min-height: 72px; overflow-y: auto; }
.hasim-backup-result > button { flex: none; }
.hasim-notice:is(.hasim-updated, .hasim-other-copy) { min-height: 44px; overflow-y: auto; }
`,""]),i.d(e,{},{A:o})},116(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* Generated by \`python -m scripts.frontend_types\`. Do not edit. */
:root { --hasim-ok: #187d51; --hasim-error: #c4362f; --hasim-warning: #946600; --hasim-accent: #0072b2; --hasim-muted: #5b6770; --hasim-border: #9aa5ad; --hasim-text: #1a1a1a; --hasim-background: #ffffff; --hasim-surface: #f6f7f8; --hasim-divider: #c9ced3; --hasim-accent-surface: #eaf3fc; --hasim-error-surface: #fff2ef; --hasim-warning-surface: #fff0b3; --hasim-series-0: #0072b2; --hasim-series-1: #8338b8; --hasim-series-2: #007c89; --hasim-series-3: #a8327f; --hasim-series-4: #3d45b0; --hasim-series-5: #6e5a4b; --hasim-series-6: #44607a; --hasim-series-7: #6b5a8e; }
[data-jp-theme-light="false"] { --hasim-ok: #4cc38a; --hasim-error: #ff7b72; --hasim-warning: #e3b341; --hasim-accent: #56b4e9; --hasim-muted: #a0abb4; --hasim-border: #66727b; --hasim-text: #e8eaed; --hasim-background: #212121; --hasim-surface: #2b2e31; --hasim-divider: #4a5259; --hasim-accent-surface: #1c3345; --hasim-error-surface: #422523; --hasim-warning-surface: #453a14; --hasim-series-0: #56b4e9; --hasim-series-1: #cf9bff; --hasim-series-2: #5fd0dc; --hasim-series-3: #f08fcb; --hasim-series-4: #9aa2ff; --hasim-series-5: #c2ae9f; --hasim-series-6: #9fbad1; --hasim-series-7: #bbaedb; }
[data-hasim-node="online"] { --hasim-state-color: var(--hasim-ok); --hasim-state-line: solid; --hasim-state-hatch: none; }
[data-hasim-node="standby"] { --hasim-state-color: var(--hasim-warning); --hasim-state-line: dotted; --hasim-state-hatch: none; }
[data-hasim-node="maintenance"] { --hasim-state-color: var(--hasim-warning); --hasim-state-line: dotted; --hasim-state-hatch: none; }
[data-hasim-node="pending"] { --hasim-state-color: var(--hasim-warning); --hasim-state-line: dotted; --hasim-state-hatch: none; }
[data-hasim-node="inquorate"] { --hasim-state-color: var(--hasim-warning); --hasim-state-line: dotted; --hasim-state-hatch: none; }
[data-hasim-node="split"] { --hasim-state-color: var(--hasim-warning); --hasim-state-line: dotted; --hasim-state-hatch: none; }
[data-hasim-node="off"] { --hasim-state-color: var(--hasim-muted); --hasim-state-line: dashed; --hasim-state-hatch: none; }
[data-hasim-node="booting"] { --hasim-state-color: var(--hasim-muted); --hasim-state-line: dashed; --hasim-state-hatch: none; }
[data-hasim-node="stopped"] { --hasim-state-color: var(--hasim-muted); --hasim-state-line: dashed; --hasim-state-hatch: none; }
[data-hasim-node="offline"] { --hasim-state-color: var(--hasim-muted); --hasim-state-line: dashed; --hasim-state-hatch: none; }
[data-hasim-node="unclean"] { --hasim-state-color: var(--hasim-error); --hasim-state-line: solid; --hasim-state-hatch: repeating-linear-gradient(135deg, transparent 0 6px, color-mix(in srgb, var(--hasim-error) 14%, transparent) 6px 8px); }
[data-hasim-node="fencing"] { --hasim-state-color: var(--hasim-error); --hasim-state-line: dotted; --hasim-state-hatch: repeating-linear-gradient(135deg, transparent 0 6px, color-mix(in srgb, var(--hasim-error) 14%, transparent) 6px 8px); }
[data-hasim-node="fenced"] { --hasim-state-color: var(--hasim-error); --hasim-state-line: dashed; --hasim-state-hatch: repeating-linear-gradient(135deg, transparent 0 6px, color-mix(in srgb, var(--hasim-error) 14%, transparent) 6px 8px); }
[data-hasim-resource="running"] { --hasim-state-color: var(--hasim-ok); --hasim-state-line: solid; --hasim-state-hatch: none; }
[data-hasim-resource="promoted"] { --hasim-state-color: var(--hasim-ok); --hasim-state-line: solid; --hasim-state-hatch: none; }
[data-hasim-resource="unpromoted"] { --hasim-state-color: var(--hasim-ok); --hasim-state-line: solid; --hasim-state-hatch: none; }
[data-hasim-resource="pending"] { --hasim-state-color: var(--hasim-warning); --hasim-state-line: dotted; --hasim-state-hatch: none; }
[data-hasim-resource="workers"] { --hasim-state-color: var(--hasim-warning); --hasim-state-line: dotted; --hasim-state-hatch: none; }
[data-hasim-resource="stopped"] { --hasim-state-color: var(--hasim-muted); --hasim-state-line: dashed; --hasim-state-hatch: none; }
[data-hasim-resource="duplicate"] { --hasim-state-color: var(--hasim-error); --hasim-state-line: solid; --hasim-state-hatch: repeating-linear-gradient(135deg, transparent 0 6px, color-mix(in srgb, var(--hasim-error) 14%, transparent) 6px 8px); }
[data-hasim-resource="overpromoted"] { --hasim-state-color: var(--hasim-error); --hasim-state-line: solid; --hasim-state-hatch: repeating-linear-gradient(135deg, transparent 0 6px, color-mix(in srgb, var(--hasim-error) 14%, transparent) 6px 8px); }
[data-hasim-resource="untracked"] { --hasim-state-color: var(--hasim-error); --hasim-state-line: solid; --hasim-state-hatch: repeating-linear-gradient(135deg, transparent 0 6px, color-mix(in srgb, var(--hasim-error) 14%, transparent) 6px 8px); }
[data-hasim-resource="blocked"] { --hasim-state-color: var(--hasim-error); --hasim-state-line: dotted; --hasim-state-hatch: repeating-linear-gradient(135deg, transparent 0 6px, color-mix(in srgb, var(--hasim-error) 14%, transparent) 6px 8px); }
[data-hasim-resource="failed"] { --hasim-state-color: var(--hasim-error); --hasim-state-line: dashed; --hasim-state-hatch: repeating-linear-gradient(135deg, transparent 0 6px, color-mix(in srgb, var(--hasim-error) 14%, transparent) 6px 8px); }
[data-hasim-resource="dead"] { --hasim-state-color: var(--hasim-error); --hasim-state-line: dashed; --hasim-state-hatch: repeating-linear-gradient(135deg, transparent 0 6px, color-mix(in srgb, var(--hasim-error) 14%, transparent) 6px 8px); }
[data-hasim-service="served"] { --hasim-state-color: var(--hasim-ok); --hasim-state-line: solid; --hasim-state-hatch: none; }
[data-hasim-service="address"] { --hasim-state-color: var(--hasim-muted); --hasim-state-line: solid; --hasim-state-hatch: none; }
[data-hasim-service="none"] { --hasim-state-color: var(--hasim-muted); --hasim-state-line: dashed; --hasim-state-hatch: none; }
[data-hasim-service="conflict"] { --hasim-state-color: var(--hasim-error); --hasim-state-line: solid; --hasim-state-hatch: repeating-linear-gradient(135deg, transparent 0 6px, color-mix(in srgb, var(--hasim-error) 14%, transparent) 6px 8px); }
[data-hasim-service="down"] { --hasim-state-color: var(--hasim-error); --hasim-state-line: dashed; --hasim-state-hatch: repeating-linear-gradient(135deg, transparent 0 6px, color-mix(in srgb, var(--hasim-error) 14%, transparent) 6px 8px); }
`,""]),i.d(e,{},{A:o})},120(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* The placement graph and the timeline; see plot_panel.ts. */
.hasim-plots { position: relative; display: flex; flex-direction: column; color: var(--hasim-text); }
/* If the image is too wide, the reversed row starts scrolled to the newest end of the timeline. */
.hasim-plot { display: flex; flex-direction: row-reverse; flex: 1 1 0; min-height: 0; overflow: auto; }
.hasim-plot-figure { position: relative; flex: none; margin-right: auto; user-select: none; }
.hasim-plot-image, .hasim-plot-image > svg { display: block; width: 100%; height: 100%; stroke-linejoin: round; }
.hasim-plot-image[role="status"] { display: grid; place-content: center; color: var(--hasim-muted); }
/* matplotlib leaves room for DejaVu Sans, which is wider than the fonts of user interfaces. */
.hasim-plot-image text { font-family: var(--jp-ui-font-family, sans-serif) !important; }
.hasim-plot-image { will-change: opacity; } /* Graying out must not delay the first frame of the diagram. */
.hasim-plot[aria-busy="true"] { overflow: hidden; } /* An image for the previous size is about to be replaced. */
.hasim-plot[aria-busy="true"] .hasim-plot-image { opacity: .3; }
.hasim-plot-image [data-gid="label"] { pointer-events: none; } /* A click on a name reaches its box. */
.hasim-plot-image :is([data-gid^="page:"], [data-gid^="select:"], [data-gid^="resource:"]) { cursor: pointer; }
.hasim-plot-image [data-gid^="page:"] text { text-decoration: underline; }
.hasim-column, .hasim-outage { position: absolute; padding: 0; border: 0; background: none; cursor: pointer; }
.hasim-column:hover { background: color-mix(in srgb, var(--hasim-accent) 14%, transparent); }
.hasim-column-tip { position: absolute; z-index: 1; padding: 1px .5em; border-radius: 4px; font-size: 12px;
  color: var(--hasim-background); background: var(--hasim-text); pointer-events: none; }
.hasim-plots :focus-visible { outline: 2px solid var(--hasim-accent); outline-offset: -1px; }

/* The labels of the outages are links to their phases. */
.hasim-plot [data-gid="duration"] text { text-decoration: underline; }
.hasim-outage:is(:hover, [aria-expanded="true"]) { box-shadow: 0 0 0 2px var(--hasim-text); }
.hasim-outage-card { inset: auto; box-sizing: border-box; width: 28em; max-width: 98vw; margin: 0; padding: .45em .7em;
  border: 1px solid var(--hasim-border); border-radius: 5px; font-size: 12px; line-height: 1.35; color: inherit; background: var(--hasim-background);
  box-shadow: 0 2px 6px rgb(0 0 0 / 25%); }
.hasim-large :is(.hasim-outage-card, .hasim-column-tip) { font-size: var(--hasim-min-font-size); }
.hasim-outage-title { margin-right: .7em; font-weight: bold; }
.hasim-outage-bar { display: flex; gap: 1px; height: 1em; margin: .35em 0; }
.hasim-outage-bar:empty { display: none; }
.hasim-outage-key { display: grid; grid-template-columns: .8em auto auto 1fr; gap: 0 .6em; align-items: baseline; }
.hasim-outage-key > .hasim-phase { height: .8em; }
.hasim-phase { min-width: 2px; }
.hasim-phase.detection { background: var(--hasim-warning); }
.hasim-phase.fencing { background: var(--hasim-series-1); }
.hasim-phase.recovery { background: var(--hasim-accent); }
.hasim-phase.waiting { background: var(--hasim-muted); }
.hasim-phase-name, .hasim-phase-duration { white-space: nowrap; }
.hasim-phase-duration { text-align: right; font-variant-numeric: tabular-nums; }
.hasim-phase-meaning { color: var(--hasim-muted); }

/* The buttons share the row of the timeline's title. */
.hasim-stepper { position: absolute; top: 0; right: 4px; display: flex; gap: .3em; align-items: center; font-size: 12px; white-space: nowrap; }
.hasim-stepper button { min-width: 2.3em; height: 1.67em; padding: 0 .5em; border: 1px solid var(--hasim-border); border-radius: 4px;
  font: inherit; line-height: 1; color: inherit; background: var(--hasim-surface); cursor: pointer; }
.hasim-stepper button:hover { background: var(--hasim-accent-surface); }
.hasim-stepper button[aria-disabled="true"] { opacity: .45; background: none; cursor: default; }
.hasim-stepper :is(.hasim-clock, .hasim-step-counter) { min-width: 3em; text-align: center; color: var(--hasim-muted); font-variant-numeric: tabular-nums; }
.hasim-plot-switch { display: none; margin-right: auto; }
.hasim-large .hasim-stepper { position: static; font-size: var(--hasim-min-font-size); }
.hasim-large .hasim-plot-switch:not([hidden]) { display: block; }

.hasim-more-plots .widget-dropdown { width: auto; }
.hasim-more-plots a { margin-right: 1em; color: var(--hasim-accent); text-decoration: underline; }
/* Only the preview is dark. The saved files are meant for documents. */
[data-jp-theme-light="false"] .hasim-more-plots img { filter: invert(.87) hue-rotate(180deg); }
.hasim-more-plots img { display: block; max-width: none !important; } /* A wide plot scrolls, so that its text stays legible. */
`,""]),i.d(e,{},{A:o})},126(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`.hasim-terminals { gap: 6px; margin: 0; container-type: inline-size; font-size: 12px; }
.hasim-controls .hasim-terminals.widget-hbox { flex-wrap: nowrap; align-items: stretch; }
/* A pane needs 52em for 80 columns. */
@container (width < 105em) { .hasim-terminals > :nth-child(2) { display: none !important; } }

/* A terminal is dark in both themes; see pane.ts. */
.hasim-terminal {
  --jp-layout-color0: var(--hasim-background); --jp-layout-color1: var(--hasim-surface); --jp-ui-font-color0: var(--hasim-text);
  --jp-content-font-color1: var(--hasim-text); --jp-editor-cursor-color: var(--hasim-text);
  display: flex; flex: 1 1 0; flex-direction: column; min-width: 0; margin: 0; box-sizing: border-box; overflow: hidden;
  background: var(--hasim-background); color: var(--hasim-text); color-scheme: dark;
  font: 12px var(--jp-ui-font-family, sans-serif);
}
.hasim-large :is(.hasim-terminals, .hasim-terminal) { font-size: 22px; }
.hasim-terminal:focus { outline: 2px solid var(--hasim-accent); outline-offset: -2px; }
.hasim-terminal [hidden] { display: none; }
.hasim-terminal button {
  flex: none; min-width: 24px; min-height: 20px; padding: 0 6px; font: inherit; color: inherit; cursor: pointer;
  background: var(--hasim-surface); border: 1px solid var(--hasim-border); border-radius: 3px;
}
.hasim-terminal-nodes { display: flex; gap: 3px; min-width: 0; overflow-x: auto; scrollbar-width: thin; }
.hasim-terminal .hasim-terminal-node { height: max(24px, 1.5em); padding: 0 10px; border: 0; border-radius: 0; outline-offset: -2px; }
.hasim-terminal .hasim-terminal-node[aria-pressed="true"] { font-weight: 600; background: var(--hasim-background); box-shadow: inset 0 2px var(--hasim-accent); }
.hasim-terminal .hasim-editor-save { background: var(--hasim-accent-surface); border-color: var(--hasim-accent); }

.hasim-terminal-header, .hasim-editor-footer { display: flex; flex: none; align-items: center; gap: 6px; padding: 2px 4px; background: var(--hasim-surface); }
.hasim-terminal-header { padding: 0 6px; }
.hasim-terminal-hint, .hasim-editor-hint { flex: 1 1 0; min-width: 0; color: var(--hasim-muted); }
.hasim-terminal-hint { font-size: .92em; overflow: hidden; text-align: right; text-overflow: ellipsis; white-space: nowrap; }
.hasim-terminal:not(:focus-within, .hasim-terminal-full) .hasim-terminal-hint { visibility: hidden; }
.hasim-terminal[data-hasim-mode="editor"] .hasim-terminal-hint { font-weight: 600; color: inherit; }

.hasim-terminal-body { position: relative; flex: 1 1 0; min-height: 0; }
.hasim-terminal-screen, .hasim-editor-text, .hasim-editor-error {
  font-family: Menlo, Consolas, "DejaVu Sans Mono", "Noto Sans Mono CJK JP", monospace;
}
.hasim-terminal-screen, .hasim-editor { position: absolute; inset: 0; }
.hasim-terminal-screen[inert] { opacity: 0; }
.hasim-terminal .jp-Terminal { height: 100%; min-width: 0; min-height: 0; }
.hasim-terminal .jp-Terminal-body { padding: 3px 0 0 6px; }
.hasim-terminal .jp-Terminal .xterm-viewport { background-color: transparent; }
/* Only for screen readers. The selector outweighs Jupyter's for \`pre\`, which would make it a scrollable region. */
.hasim-terminal .hasim-terminal-log { position: absolute; top: 0; width: 1px; height: 1px; margin: 0; overflow: hidden; clip-path: inset(50%); }

.hasim-terminal-plain { height: 100%; padding: 3px 6px; box-sizing: border-box; overflow: auto; line-height: 1.3; }
.hasim-terminal .hasim-terminal-plain :is(pre, input) {
  margin: 0; padding: 0; border: 0; outline: 0; font: inherit; color: inherit; background: none; white-space: pre-wrap; overflow-wrap: anywhere;
}
.hasim-terminal-line { display: flex; flex-wrap: wrap; white-space: pre-wrap; }
.hasim-terminal-line input { flex: 1 1 12ch; width: 0; }

.hasim-editor { display: flex; flex-direction: column; outline: 0; }
.hasim-editor-text { flex: 1 1 0; min-height: 0; }
.hasim-terminal .hasim-editor-text > * {
  width: 100%; height: 100%; box-sizing: border-box; border: 0; outline: 0; font: inherit; color: inherit; background: none;
}
.hasim-terminal .hasim-editor-text .cm-scroller { overflow: auto; font-family: inherit; line-height: 1.3; }
.hasim-terminal .hasim-editor-text .cm-content { caret-color: currentColor; }
.hasim-terminal .hasim-editor-text .cm-gutters { color: var(--hasim-muted); background: var(--hasim-surface); border: 0; }
.hasim-terminal .hasim-editor-error {
  flex: none; max-height: 35%; margin: 0; padding: 2px 6px; overflow: auto; white-space: pre-wrap; overflow-wrap: anywhere; font-size: inherit; line-height: 1.3;
  color: var(--hasim-text); background: var(--hasim-error-surface); border-left: 3px solid var(--hasim-error);
}
.hasim-editor-footer { gap: 4px; line-height: 1.2; }
/* The Vim keymap draws its own cursor, selection and command line. Some of their colors are inline styles. */
.hasim-terminal .hasim-editor-text .cm-editor {
  & .cm-cursor { border-left-color: currentColor; }
  &.cm-focused .cm-fat-cursor { color: var(--hasim-background) !important; background: var(--hasim-text); }
  &:not(.cm-focused) .cm-fat-cursor { outline-color: var(--hasim-muted); }
  & :is(.cm-selectionBackground, .cm-searchMatch) { background: color-mix(in srgb, var(--hasim-accent) 35%, transparent) !important; }
  & .cm-panels { z-index: auto; color: inherit; background: none; border-color: var(--hasim-divider); }
  & .cm-vim-panel, & .cm-vim-panel * { font: inherit !important; color: inherit !important; }
  & .cm-vim-message { white-space: pre-wrap !important; }
}
.hasim-editor:is([data-mode="confirm"], [data-mode="filename"]) .hasim-editor-hint {
  padding: 2px 4px; font-weight: 600; color: inherit; background: var(--hasim-accent-surface); overflow-wrap: anywhere;
}
.hasim-editor[data-mode="insert"] .hasim-editor-hint { color: inherit; }
`,""]),i.d(e,{},{A:o})},125(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=(i.n(r))()(s());o.push([a.id,`/* The What if panel, which covers the diagram and the plots. */
.hasim-controls.hasim-what-if-open > .hasim-pictures {
  & > .hasim-panels { grid-area: 1 / 1 / -1 / -1; }
  & > .hasim-plots-pane { display: none; } /* A hidden plot is not drawn. */
}
.hasim-large.hasim-controls.hasim-what-if-open {
  & > .hasim-pictures > .hasim-panels { grid-row-end: bar-start; }
  & :is(.hasim-note-bar, .hasim-output) { display: none; }
}
.hasim-panels > .hasim-page-what_if { container: hasim-what-if / size; padding: 4px 8px 0; }
.hasim-page > .hasim-what-if {
  display: grid; height: 100%; gap: 2px 10px; font-size: var(--jp-widgets-font-size);
  grid-template: "setting scale scale" auto "resource scale scale" auto "command command adopt" auto
    "summary summary summary" auto "plot plot plot" minmax(160px, 1fr) "result result result" auto / 13em minmax(0, 1fr) auto;
  & > *, & .widget-html { width: auto; min-width: 0; margin: 0; }
  & :is(select, input, .jupyter-button) { min-width: 0; border-radius: 5px; }
  & .widget-html > .widget-html-content { line-height: 1.35; }
  &:has([aria-busy="true"]) .widget-html { opacity: .4; }
}
.hasim-what-if-setting { grid-area: setting; }
.hasim-what-if-resource { grid-area: resource; }
.hasim-what-if-command { grid-area: command; }
.hasim-what-if > .hasim-what-if-scale {
  grid-area: scale; display: grid; align-content: start;
  & > .widget-slider { grid-column: 2 / -2; width: auto; height: 22px; margin: 0; }
  & .slider-container { margin: 0; }
  & .noUi-base::before { content: ""; position: absolute; inset: -10px 0; cursor: pointer; } /* The track is too thin to hit. */
  & .widget-slider .noUi-handle { border-color: var(--hasim-accent); background: var(--hasim-accent); }
  & .noUi-handle:focus-visible { outline: 2px solid var(--hasim-accent); outline-offset: 2px; }
  & > :last-child { grid-column: 1 / -1; display: flex; margin: 0; }
  & [data-value] { flex: 1 1 0; min-width: 0; display: flex; flex-direction: column; align-items: center; border-radius: 5px;
    line-height: 1.15; white-space: nowrap; cursor: pointer; }
  & [data-value]:hover { background: var(--hasim-accent-surface); }
  & [aria-current="true"] { color: var(--hasim-accent); font-weight: 700; }
  & small { color: var(--hasim-muted); font-size: inherit; font-weight: 400; }
}
.hasim-what-if-summary { grid-area: summary; column-gap: .6em; }
.hasim-what-if-summary .widget-html-content { color: var(--hasim-muted); font-family: var(--jp-code-font-family, monospace); overflow-wrap: anywhere; }
.hasim-what-if .hasim-what-if-unchanged > .widget-html-content { display: flex; gap: .8em; align-items: center; font-family: inherit; }
.hasim-what-if-summary summary { cursor: pointer; }
.hasim-what-if .hasim-what-if-changes { display: contents; }
.hasim-what-if-changes > .jupyter-button { max-width: 100%; color: var(--hasim-text); background: var(--hasim-accent-surface); }
.hasim-what-if > .hasim-what-if-adopt { grid-area: adopt; background: var(--hasim-surface); box-shadow: inset 0 0 0 1px var(--hasim-border); }
.hasim-what-if > .hasim-what-if-plot { grid-area: plot; overflow: hidden; contain: strict; }
.hasim-what-if-plot > .hasim-plot-image[role="status"] { color: var(--hasim-text); text-align: center; white-space: pre-line; }
.hasim-what-if-work { grid-area: plot; z-index: 1; place-self: start center; padding: .5em 1em; background: var(--hasim-background); }
.hasim-what-if-work > .widget-hprogress { width: 24em; font-variant-numeric: tabular-nums; }
.hasim-what-if-result { grid-area: result; min-height: 2.7em; gap: .6em; align-items: center; padding: 1px .5em;
  border-left: 4px solid var(--hasim-accent); background: var(--hasim-accent-surface); }
.hasim-what-if-result > .widget-html { flex: 1 1 12em; }
.hasim-what-if-result > .jupyter-button { flex: none; }
.hasim-large .hasim-page > .hasim-what-if {
  --jp-widgets-inline-height: calc(1.5 * var(--jp-widgets-font-size));
  grid-template-areas: "setting scale adopt" "resource scale command" "summary summary summary" "plot plot plot" "result result result";
  grid-template-rows: auto auto auto minmax(160px, 1fr) auto;
  & > .hasim-what-if-command { contain: inline-size; min-width: 11em; }
  /* A projector has no row to spare, so the field gets its own only while it is used. */
  &:has(> .hasim-what-if-command:focus-within) {
    grid-template-areas: "setting scale adopt" "resource scale ." "summary summary summary" "command command command" "plot plot plot" "result result result";
    grid-template-rows: auto auto auto auto minmax(120px, 1fr) auto;
  }
}
/* A wide and low Board has the timelines beside the controls. */
@container hasim-what-if (width >= 760px) and (height < 440px) {
  .hasim-controls:not(.hasim-large) .hasim-what-if {
    grid-template: "setting resource plot" auto "scale scale plot" auto "command adopt plot" auto
      "summary summary plot" auto "result result plot" minmax(0, 1fr) / minmax(0, 21fr) minmax(0, 21fr) minmax(0, 58fr);
    & > .hasim-what-if-result { align-self: start; align-items: start; max-height: 100%; overflow-y: auto; }
  }
}
`,""]),i.d(e,{},{A:o})},113(a,e,i){var t=i(114),s=i.n(t),r=i(115),o=i.n(r),n=i(116),m=i(117),h=i(118),l=i(119),d=i(120),c=i(121),p=i(122),g=i(125),u=i(126),f=i(127),x=i(128),v=i(129),w=i(130),b=i(131),y=o()(s());y.i(n.A),y.i(m.A),y.i(h.A),y.i(l.A),y.i(d.A),y.i(c.A),y.i(p.A),y.i(g.A),y.i(u.A),y.i(f.A),y.i(x.A),y.i(v.A),y.i(w.A),y.i(b.A),y.push([a.id,`
`,""]),i.d(e,{},{A:y})},115(a){a.exports=function(a){var e=[];return e.toString=function(){return this.map(function(e){var i="",t=void 0!==e[5];return e[4]&&(i+="@supports (".concat(e[4],") {")),e[2]&&(i+="@media ".concat(e[2]," {")),t&&(i+="@layer".concat(e[5].length>0?" ".concat(e[5]):""," {")),i+=a(e),t&&(i+="}"),e[2]&&(i+="}"),e[4]&&(i+="}"),i}).join("")},e.i=function(a,i,t,s,r){"string"==typeof a&&(a=[[null,a,void 0]]);var o={};if(t)for(var n=0;n<this.length;n++){var m=this[n][0];null!=m&&(o[m]=!0)}for(var h=0;h<a.length;h++){var l=[].concat(a[h]);t&&o[l[0]]||(void 0!==r&&(void 0===l[5]||(l[1]="@layer".concat(l[5].length>0?" ".concat(l[5]):""," {").concat(l[1],"}")),l[5]=r),i&&(l[2]&&(l[1]="@media ".concat(l[2]," {").concat(l[1],"}")),l[2]=i),s&&(l[4]?(l[1]="@supports (".concat(l[4],") {").concat(l[1],"}"),l[4]=s):l[4]="".concat(s)),e.push(l))}},e}},123(a){a.exports=function(a,e){return(e||(e={}),a&&(a=String(a.__esModule?a.default:a),/^['"].*['"]$/.test(a)&&(a=a.slice(1,-1)),e.hash&&(a+=e.hash),/["'() \t\n]|(%20)/.test(a)||e.needQuotes))?'"'.concat(a.replace(/"/g,'\\"').replace(/\n/g,"\\n"),'"'):a}},114(a){a.exports=function(a){return a[1]}},136(a,e,i){var t=i(107),s=i.n(t),r=i(108),o=i.n(r),n=i(109),m=i.n(n),h=i(110),l=i.n(h),d=i(111),c=i.n(d),p=i(112),g=i.n(p),u=i(137),f={};f.styleTagTransform=g(),f.setAttributes=l(),f.insert=m().bind(null,"head"),f.domAPI=o(),f.insertStyleElement=c(),s()(u.A,f),u.A&&u.A.locals&&u.A.locals},132(a,e,i){var t=i(107),s=i.n(t),r=i(108),o=i.n(r),n=i(109),m=i.n(n),h=i(110),l=i.n(h),d=i(111),c=i.n(d),p=i(112),g=i.n(p),u=i(133),f={};f.styleTagTransform=g(),f.setAttributes=l(),f.insert=m().bind(null,"head"),f.domAPI=o(),f.insertStyleElement=c(),s()(u.A,f),u.A&&u.A.locals&&u.A.locals},134(a,e,i){var t=i(107),s=i.n(t),r=i(108),o=i.n(r),n=i(109),m=i.n(n),h=i(110),l=i.n(h),d=i(111),c=i.n(d),p=i(112),g=i.n(p),u=i(135),f={};f.styleTagTransform=g(),f.setAttributes=l(),f.insert=m().bind(null,"head"),f.domAPI=o(),f.insertStyleElement=c(),s()(u.A,f),u.A&&u.A.locals&&u.A.locals},106(a,e,i){var t=i(107),s=i.n(t),r=i(108),o=i.n(r),n=i(109),m=i.n(n),h=i(110),l=i.n(h),d=i(111),c=i.n(d),p=i(112),g=i.n(p),u=i(113),f={};f.styleTagTransform=g(),f.setAttributes=l(),f.insert=m().bind(null,"head"),f.domAPI=o(),f.insertStyleElement=c(),s()(u.A,f),u.A&&u.A.locals&&u.A.locals},107(a){var e=[];function i(a){for(var i=-1,t=0;t<e.length;t++)if(e[t].identifier===a){i=t;break}return i}function t(a,t){for(var s={},r=[],o=0;o<a.length;o++){var n=a[o],m=t.base?n[0]+t.base:n[0],h=s[m]||0,l="".concat(m," ").concat(h);s[m]=h+1;var d=i(l),c={css:n[1],media:n[2],sourceMap:n[3],supports:n[4],layer:n[5]};if(-1!==d)e[d].references++,e[d].updater(c);else{var p=function(a,e){var i=e.domAPI(e);return i.update(a),function(e){e?(e.css!==a.css||e.media!==a.media||e.sourceMap!==a.sourceMap||e.supports!==a.supports||e.layer!==a.layer)&&i.update(a=e):i.remove()}}(c,t);t.byIndex=o,e.splice(o,0,{identifier:l,updater:p,references:1})}r.push(l)}return r}a.exports=function(a,s){var r=t(a=a||[],s=s||{});return function(a){a=a||[];for(var o=0;o<r.length;o++){var n=i(r[o]);e[n].references--}for(var m=t(a,s),h=0;h<r.length;h++){var l=i(r[h]);0===e[l].references&&(e[l].updater(),e.splice(l,1))}r=m}}},109(a){var e={};a.exports=function(a,i){var t=function(a){if(void 0===e[a]){var i=document.querySelector(a);if(window.HTMLIFrameElement&&i instanceof window.HTMLIFrameElement)try{i=i.contentDocument.head}catch(a){i=null}e[a]=i}return e[a]}(a);if(!t)throw Error("Couldn't find a style target. This probably means that the value for the 'insert' parameter is invalid.");t.appendChild(i)}},111(a){a.exports=function(a){var e=document.createElement("style");return a.setAttributes(e,a.attributes),a.insert(e,a.options),e}},110(a,e,i){a.exports=function(a){var e=i.nc;e&&a.setAttribute("nonce",e)}},108(a){a.exports=function(a){if("u"<typeof document)return{update:function(){},remove:function(){}};var e=a.insertStyleElement(a);return{update:function(i){var t,s,r;t="",i.supports&&(t+="@supports (".concat(i.supports,") {")),i.media&&(t+="@media ".concat(i.media," {")),(s=void 0!==i.layer)&&(t+="@layer".concat(i.layer.length>0?" ".concat(i.layer):""," {")),t+=i.css,s&&(t+="}"),i.media&&(t+="}"),i.supports&&(t+="}"),(r=i.sourceMap)&&"u">typeof btoa&&(t+="\n/*# sourceMappingURL=data:application/json;base64,".concat(btoa(unescape(encodeURIComponent(JSON.stringify(r))))," */")),a.styleTagTransform(t,e,a.options)},remove:function(){var a;null===(a=e).parentNode||a.parentNode.removeChild(a)}}}},112(a){a.exports=function(a,e){if(e.styleSheet)e.styleSheet.cssText=a;else{for(;e.firstChild;)e.removeChild(e.firstChild);e.appendChild(document.createTextNode(a))}}},105(a,e,i){i.r(e),i(106),i(132),i(134),i(136)},124(a){a.exports="data:image/svg+xml,%3Csvg xmlns=%27http://www.w3.org/2000/svg%27 viewBox=%270 0 18 18%27%3E%3Cpath fill=%27%23fff%27 d=%27M5.2 6 9 9.8 12.8 6 14 7.2l-5 5-5-5z%27/%3E%3C/svg%3E"}}]);