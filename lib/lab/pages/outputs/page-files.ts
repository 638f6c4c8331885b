/** Names and converts the files that the pages of the workbench and of a published site save. */
import { fetchJson } from "../dom.ts";
import { isPublished, urlState } from "../hosting.ts";
import { notebookPath } from "../notebook-path.ts";
import { chartButtons, offerDownloads, type PdfWriter, svgOf } from "./downloads.ts";
import { stemOf } from "./save-figure.ts";
import { pdfInPage } from "./svg-pdf.ts";

/** The server writes a PDF as it does for an export, with embedded fonts. */
const pdfOnServer: PdfWriter = async (svg, title) => {
  const { pdf } = await fetchJson<{ readonly pdf: string }>("POST", "/api/pdf", { svg, title });
  return new Blob([Uint8Array.from(atob(pdf), (byte) => byte.charCodeAt(0))], { type: "application/pdf" });
};

export const pdfOf: PdfWriter = isPublished ? pdfInPage : pdfOnServer;

/** Adds the buttons to a notebook's outputs. */
export const offerOutputs = (outputs: Element): void =>
  offerDownloads(outputs, () => stemOf(notebookPath() || decodeURIComponent(location.pathname)), pdfOf);

/** Returns the name of a file of Explore, such as `raft-crash`. */
export const exploredName = (subject: string): string =>
  `${new URLSearchParams(urlState()).get("system") ?? "explore"}-${subject.replaceAll(" ", "-")}`;

/** Creates the buttons for the drawing that a container of Explore has at the time of a click. */
export const figureButtons = (container: Element, subject: string): HTMLElement =>
  chartButtons(
    () => svgOf(container.querySelector("svg") as Element),
    () => exploredName(subject),
    pdfOf,
  );
