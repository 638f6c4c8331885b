/** Opens a notebook from the Home page, or from a link in another notebook. */
import type { ListedNotebook } from "../messages.ts";
import { fetchJson } from "./dom.ts";
import { trust } from "./trust.ts";

export const notebookUrl = (path: string): string => `/notebook?path=${encodeURIComponent(path)}`;

export const fetchNotebooks = async (): Promise<readonly ListedNotebook[]> =>
  (await fetchJson<{ notebooks: readonly ListedNotebook[] }>("GET", "/api/notebooks")).notebooks;

let isOpening = false;

/** Sends a request that creates a notebook in the user's folder, and opens that notebook as trusted. A repeated click creates none. */
export async function openCreated(endpoint: "copy" | "new" | "explored", body: object): Promise<void> {
  if (isOpening) return;
  isOpening = true;
  const { path } = await fetchJson<{ path: string }>("POST", `/api/${endpoint}`, body).catch((error) => {
    isOpening = false;
    throw error;
  });
  trust(path);
  location.assign(notebookUrl(path));
  // The user may come back, or refuse to leave a page with unsaved work.
  setTimeout(() => {
    isOpening = false;
  }, 2000);
}

/**
 * Follows a relative link to a notebook. A copy of a lesson has left its neighbors behind, so a missing file is
 * looked up by its name, first in the user's folder and then among the shipped notebooks.
 *
 * @param from the path of the notebook that has the link
 */
export async function followLink(from: string, href: string): Promise<void> {
  const base = new URL(from.split("/").map(encodeURIComponent).join("/"), location.origin);
  const wanted = decodeURIComponent(new URL(href, base).pathname);
  const notebooks = await fetchNotebooks();
  const found =
    notebooks.find(({ path, shipped }) => !shipped && `/${path}` === wanted) ??
    notebooks.find(({ path }) => path.split("/").at(-1) === wanted.split("/").at(-1));
  if (found === undefined) throw new Error(`There is no notebook ${href}.`);
  if (found.shipped) await openCreated("copy", { path: found.path });
  else location.assign(notebookUrl(found.path));
}
