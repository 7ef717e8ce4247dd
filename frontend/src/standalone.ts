// The entry point for pages without the extension, in which anywidget loads the views.

import type { AnyWidget } from "@anywidget/types";
import { mountView } from "./widgets/host";

export default { render: ({ model, el }) => mountView(model, el) } satisfies AnyWidget;
