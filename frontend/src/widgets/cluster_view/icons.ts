// The diagram's icons, as SVG paths on a 24 x 24 grid.

import { createSvgElement } from "../../dom";

const ICONS: Record<string, string> = {
  server: "M3 3h18v7H3zM3 14h18v7H3zM6 6.5h.01M6 17.5h.01M10 6.5h8M10 17.5h8",
  client: "M12 12a4.5 4.5 0 1 0 0-9 4.5 4.5 0 0 0 0 9zM3.5 21c.6-4.4 4-6.5 8.5-6.5s7.9 2.1 8.5 6.5",
  gateway: "M2 13h20v7H2zM6 16.5h.01M10 16.5h.01M12 13V8M8.5 6.5a5 5 0 0 1 7 0M6 4a8.5 8.5 0 0 1 12 0",
  other: "M3 4h18v12H3zM12 16v4M8 20h8",
  address: "M12 2a10 10 0 1 0 0 20 10 10 0 0 0 0-20zM2 12h20M12 2c3 3 4 6.5 4 10s-1 7-4 10c-3-3-4-6.5-4-10s1-7 4-10",
  service: "M4 4h16v16H4zM4 9h16M7 6.5h.01M10 6.5h.01M8 14l2.5 2L8 18M13 18h3",
  connection: "M9 7V3M15 7V3M6 7h12v4a6 6 0 0 1-12 0zM12 17v4",
  fence: "M13 2 5 13h6l-1 9 9-12h-6z",
  quorum: "M3 13h18v8H3zM7 13V3h10v10M9.5 8l2 2 3-4",
  disk: "M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0",
  watchdog: "M12 6a8 8 0 1 0 0 16 8 8 0 0 0 0-16zM12 10v4l3 2M9 2h6M12 2v4",
  belief: "M2 12c4-9 16-9 20 0-4 9-16 9-20 0zM12 9a3 3 0 1 0 0 6 3 3 0 0 0 0-6z",
  cut: "M6 3a3 3 0 1 0 0 6 3 3 0 0 0 0-6zM6 15a3 3 0 1 0 0 6 3 3 0 0 0 0-6zM8.2 8.2 21 20M8.2 15.8 21 4",
  reboot: "M20 12a8 8 0 1 1-2.5-5.8M18.5 2v5h-5",
  failure: "M12 3 2 21h20zM12 10v5M12 18h.01",
};
ICONS.sbd = ICONS.disk;

export function createIcon(kind: string) {
  const icon = createSvgElement("svg", { viewBox: "0 0 24 24", class: "hasim-icon", "aria-hidden": "true" });
  createSvgElement("path", { d: ICONS[kind] || ICONS.service }, icon);
  return icon;
}
