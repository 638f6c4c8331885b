/** Returns a notebook's drafts in a browser's storage by page ID. Versions up to 0.4.0 stored one draft for all tabs. */
export const upgradeDrafts = (
  stored: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> => (Array.isArray(stored["cells"]) ? { shared: stored } : stored);
