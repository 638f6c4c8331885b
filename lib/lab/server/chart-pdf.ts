/** Converts a page's chart to PDF. */
import { missingCharacters } from "../../charts/export/image-fonts.ts";
import { pdfOf } from "../../charts/export/svg-images.ts";
import { HttpError } from "./http-error.ts";

/**
 * Returns the PDF in base64.
 *
 * @throws HttpError if the bundled fonts lack one of the chart's characters
 */
export async function chartPdf(body: unknown): Promise<{ readonly pdf: string }> {
  const { svg, title } = (body ?? {}) as { readonly svg?: unknown; readonly title?: unknown };
  if (typeof svg !== "string") throw new HttpError(400, "svg must be a string");
  const missing = missingCharacters(svg, "pdf").join("");
  if (missing !== "")
    throw new HttpError(
      400,
      `The PDF cannot show "${missing}". Save the chart as SVG, or call its save method.`,
    );
  return { pdf: Buffer.from(await pdfOf(svg, String(title))).toString("base64") };
}
