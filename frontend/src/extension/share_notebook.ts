// Converts the query of a share link, which is untrusted, to a notebook. See `hasim.course.lessons.shared_session`.

import type { INotebookContent } from "@jupyterlab/nbformat";
import { chooseLanguage, TEXTS } from "../texts";

const MAX_CHARACTERS = 8000;
const ENCODED_SESSION = /^hasim\d+\.[\w-]+\.[\w-]{6}$/; // none of these characters can end a Python string
const EDITION = /^[a-z]{2}(_[A-Z]{2})?(-pcs)?$/;

/** Return the name of the folder that selects the language and the cluster shell. */
export function readEdition(query: URLSearchParams): string {
  const edition = query.get("edition") ?? "";
  return EDITION.test(edition) ? edition : "en";
}

/** Return a notebook that opens the session in the playground, or null if the link is malformed. */
export function buildSharedNotebook(query: URLSearchParams, cellId: string): INotebookContent | null {
  const encoded = query.get("hasim") ?? "";
  if (encoded.length > MAX_CHARACTERS || !ENCODED_SESSION.test(encoded)) return null;
  const language = chooseLanguage(readEdition(query));
  const source = `from hasim.lab import open_playground; open_playground(session="${encoded}")`;
  return {
    cells: [
      { cell_type: "markdown", id: "title", metadata: {}, source: TEXTS[language].link.introduction },
      {
        cell_type: "code",
        id: cellId,
        metadata: { hasim: { kind: "setup" } },
        source,
        outputs: [],
        execution_count: null,
      },
    ],
    metadata: {
      hasim: { kind: "page", language },
      kernelspec: { display_name: "Python 3", language: "python", name: "python3" },
      language_info: { name: "python" },
    },
    nbformat: 4,
    nbformat_minor: 5,
  };
}
