/**
 * Confirms with the user before a notebook first runs in this browser, because cells have the user's full
 * permissions.
 */

import { element } from "./dom.ts";
import { notebookPath, storageKey } from "./notebook-path.ts";

/** Marks a notebook as trusted in this browser. */
export function trust(path = notebookPath()): void {
  localStorage.setItem(storageKey("trusted", path), "yes");
}

/**
 * Resolves to true if the notebook is trusted. Otherwise, prompts the user and remembers a confirmation.
 *
 * @param container the element in which to show the prompt
 */
export function mayRun(container: HTMLElement): Promise<boolean> {
  if (localStorage.getItem(storageKey("trusted")) !== null) return Promise.resolve(true);
  return new Promise((resolve) => {
    const choose = (yes: boolean) => () => {
      if (yes) trust();
      container.hidden = true;
      resolve(yes);
    };
    container.replaceChildren(
      element(
        "span",
        {},
        "This notebook can do anything that you can do on this computer. Run it only if you trust its author.",
      ),
      element("button", { type: "button", class: "main", on: { click: choose(true) } }, "Run it"),
      element("button", { type: "button", on: { click: choose(false) } }, "Do not run it"),
    );
    container.hidden = false;
    container.querySelector("button")?.focus();
  });
}
