// The unsaved text of each editor. It outlives the views, and survives a reload if the browser allows storage.

const drafts = new Map<string, string>();

function accessStorage<Result>(access: (storage: Storage) => Result): Result | null {
  try {
    return access(sessionStorage);
  } catch {
    return null;
  }
}

export function getDraft(key: string): string | null {
  return drafts.get(key) ?? accessStorage((storage) => storage.getItem(key));
}

export function setDraft(key: string, text: string): void {
  drafts.set(key, text);
  accessStorage((storage) => storage.setItem(key, text));
}

export function removeDraft(key: string): void {
  drafts.delete(key);
  accessStorage((storage) => storage.removeItem(key));
}
