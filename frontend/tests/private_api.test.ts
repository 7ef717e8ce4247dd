import assert from "node:assert/strict";
import { test } from "node:test";
import * as api from "../src/private_api";

/** Return the APIs that a function reports as missing. */
function listMissing(use: () => void): string[] {
  api.missingApis.clear();
  use();
  return [...api.missingApis];
}

/** Return how many messages a patched wrapper with these fields passes on. */
function countDelivered(fields: object): number {
  let count = 0;
  const prototype = { processMessage: (_: unknown) => void count++ };
  api.ignoreMessagesToRemovedViews({ prototype });
  Object.assign(Object.create(prototype), fields).processMessage({});
  return count;
}

function disconnect(createManager: (context: object) => object): void {
  const context = {};
  api.registerWidgetManager(createManager(context));
  api.disconnectWidgets(context);
}

test("nothing is reported while the APIs exist", () => {
  const missing = listMissing(() => {
    api.disconnectWidgets({}); // a notebook without widgets
    disconnect((context) => ({ context, disconnect() {} }));
    assert.deepEqual([countDelivered({ _view: {} }), countDelivered({ _view: null })], [1, 0]);
    assert.equal(api.readRenderStatus({ widgets: [], node: { textContent: "Loading widget..." } } as never), "loading");
    assert.ok(api.findContentLayout({ content: 1, layout: { widgets: [1], insertWidget() {} } } as never));
    api.wrapSaves({ save() {}, saveAs() {} } as never, () => {});
    api.guardKernelStarts({ changeKernel() {}, startKernel() {} } as never, async () => true);
  });
  assert.deepEqual(missing, []);
});

const makeReadOnly = (object: object, name: string) =>
  Object.defineProperty(object, name, { writable: false }) as never;

const USES: Record<string, () => void> = {
  "WidgetManager.disconnect": () => disconnect((context) => ({ context })),
  "WidgetManager.context": () => disconnect(() => ({})),
  JupyterLuminoWidget: () => api.ignoreMessagesToRemovedViews(undefined),
  "JupyterLuminoWidget._view": () => assert.equal(countDelivered({}), 1),
  "WidgetRenderer.widgets": () => assert.equal(api.readRenderStatus({} as never), "rendered"),
  "NotebookPanel.layout": () => assert.equal(api.findContentLayout({ layout: {} } as never), null),
  "Terminal._term": () => assert.equal(api.findXterm({} as never), null),
  "Context.save": () => api.wrapSaves(makeReadOnly({ save() {}, saveAs() {} }, "save"), () => {}),
  "ContentsManager.rename": () => api.guardRenames(makeReadOnly({ rename() {} }, "rename"), async () => {}),
  "SessionContext.startKernel": () => {
    const session = makeReadOnly({ changeKernel() {}, startKernel() {} }, "startKernel");
    api.guardKernelStarts(session, async () => true);
  },
};

for (const [name, use] of Object.entries(USES))
  test(`a missing ${name} is reported instead of thrown`, () => assert.deepEqual(listMissing(use), [name]));
