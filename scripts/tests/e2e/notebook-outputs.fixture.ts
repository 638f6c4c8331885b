/** Reads the outputs of an executed notebook. */
import { type MimeBundle, PLOTLY_MIME } from "../../../lib/notebook/mime.ts";
import { joined, type Notebook, type Output } from "../../../lib/notebook/notebook-file.ts";

export const RERUN = "the output changed: rerun the notebook with --in-place and review the difference";

const outputsOf = ({ cells }: Notebook): Output[] =>
  cells.flatMap((cell) => (cell.cell_type === "code" ? cell.outputs : []));

/** Returns the standard output of the cells, in order. */
export const printedBy = (notebook: Notebook): string[] =>
  outputsOf(notebook).flatMap((one) =>
    one.output_type === "stream" && one.name === "stdout" ? joined(one.text) : [],
  );

export const chartsOf = (notebook: Notebook): MimeBundle[] =>
  outputsOf(notebook).flatMap((one) => ("data" in one && PLOTLY_MIME in one.data ? [one.data] : []));
