/** The buttons of the Explore page that produce a notebook or a link. */

import { messageOf } from "../../core/errors.ts";
import type { ExploredStudy } from "../messages.ts";
import { actionButton, element } from "./dom.ts";
import { isPublished } from "./hosting.ts";
import { openCreated } from "./open-notebook.ts";

/** The callbacks that the buttons need from the page. */
export interface ExportSource {
  /** Returns the current study, or null if it is still being computed after a slider moved. */
  study(): ExploredStudy | null;
  /** Whether the current values may still get a result. */
  isComputing(): boolean;
  /** Downloads the study as a notebook. Used on published sites, which have no server. */
  notebook(study: ExploredStudy): void;
  complain(text: string): void;
}

const LOCAL_LINK =
  "The link works only on this computer, in a browser that has opened the address that protolab lab printed. To share pages, run npx protolab site.";

export function actions(source: ExportSource): HTMLElement {
  const { complain } = source;
  const note = element("span", { class: "note", role: "status" });
  let isWaiting = false;
  const toNotebook = (): void => {
    const study = source.study();
    isWaiting = study === null && source.isComputing();
    note.textContent =
      study !== null ? "" : isWaiting ? "Waiting for the simulation…" : "These values have no result.";
    if (isWaiting) setTimeout(toNotebook, 50);
    else if (study !== null && isPublished) source.notebook(study);
    else if (study !== null) openCreated("explored", study).catch((error) => complain(messageOf(error)));
  };
  const copy = (text: () => string) => (): void => {
    navigator.clipboard.writeText(text()).then(
      () => note.replaceChildren(isPublished ? "Copied." : `Copied. ${LOCAL_LINK}`),
      () => note.replaceChildren(`The browser blocked clipboard access. Copy this manually: ${text()}`),
    );
  };
  const frame = (): string =>
    `<iframe src="${location.href.replaceAll("&", "&amp;")}&amp;embed" width="760" height="560" title="${document.title}"></iframe>`;
  return element(
    "div",
    { class: "actions" },
    actionButton(isPublished ? "Save notebook" : "Open as notebook", () => isWaiting || toNotebook(), "main"),
    actionButton(
      "Copy link",
      copy(() => location.href),
    ),
    isPublished ? actionButton("Copy embed code", copy(frame)) : null,
    note,
  );
}
