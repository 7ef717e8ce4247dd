// Stores the learner's work in the notebook's metadata, and passes it to each new kernel. See `hasim.lab.record`.

const METADATA_KEY = "hasim_record";
const COMM_TARGET = "hasim.record", DOCK_COMM_TARGET = "hasim.dock";

const usesHasim = (model) => [...model.cells].some((cell) => cell.sharedModel.getSource().includes("hasim"));

/** Return a record with a change applied. A session is replaced, but the first attempt or answer is kept. */
export function mergeRecords(saved, change) {
  return {
    ...change,
    ...saved,
    sessions: { ...saved?.sessions, ...change.sessions },
    attempts: { ...change.attempts, ...saved?.attempts },
    answers: { ...change.answers, ...saved?.answers },
  };
}

/** Return the code that passes a record to the kernel. A JSON string is also a Python string literal, so it cannot inject code. */
const formatConnectCode = (record) => `
try:
    __import__("hasim.lab.record").lab.record.RECORD.connect(${JSON.stringify(JSON.stringify(record ?? null))})
except ImportError:
    pass`;

function connectNotebook({ sessionContext, model, ready }) {
  let currentKernel, isConnected = false;
  const sendRecord = (kernel) =>
    kernel.requestExecute({ code: formatConnectCode(model.getMetadata(METADATA_KEY)), silent: true, store_history: false });
  const onKernelStart = async (kernel) => {
    isConnected = false;
    await ready;
    if (usesHasim(model)) sendRecord(kernel);
  };
  const start = (kernel) => void onKernelStart(kernel).catch(() => {}); // the kernel may have ended
  const onChange = (_, { content: { data } }) => {
    isConnected = true;
    const isEmpty = [data.sessions, data.attempts, data.answers].every((section) => !Object.keys(section).length);
    if (!isEmpty) model.setMetadata(METADATA_KEY, mergeRecords(model.getMetadata(METADATA_KEY), data));
  };
  const connectKernel = (kernel) => {
    if (!kernel || kernel === currentKernel) return;
    currentKernel = kernel;
    kernel.registerCommTarget(COMM_TARGET, onChange);
    kernel.iopubMessage.connect((_, { content }) => {
      // The first Board has appeared in a notebook that did not use hasim when its kernel started.
      if (content.target_name === DOCK_COMM_TARGET && !isConnected) sendRecord(kernel);
    });
    start(kernel);
  };
  sessionContext.kernelChanged.connect((_, { newValue }) => connectKernel(newValue));
  sessionContext.statusChanged.connect((_, status) => {
    if (status.endsWith("restarting") && currentKernel) setTimeout(start, 0, currentKernel); // before the learner's next cell
  });
  connectKernel(sessionContext.session?.kernel);
}

export default {
  id: "hasim:record",
  autoStart: true,
  activate(app) {
    app.docRegistry?.addWidgetExtension("Notebook", { createNew: (_, context) => connectNotebook(context) });
  },
};
