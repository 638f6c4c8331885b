/** Rebuilds the paper's figure, table, equations, and numbers in `results/`, and then the paper itself. */
import { spawnSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { myModel } from "./my-model.ts";
import { run, writes } from "./study.ts";

process.chdir(import.meta.dirname);

const experiment = existsSync("measurements.csv") ? writes.withMeasurements("measurements.csv") : writes;
const result = await experiment.run(run);
console.log(result.table());

await result.export("results", { formats: ["csv", "tex"] });
await result.plot({ x: "rate", series: "system" }).save("results/latency.pdf", { width: "column" });
// The errors against measurements would not fit into one column of the paper.
const table = result.table(result.measurements.length > 0 ? { columns: ["model", "measured"] } : {});
await table.save("results/latency.tex", { width: "column" });
writeFileSync("results/model.tex", myModel.latex());

// A fixed date gives the PDF the same bytes each time.
const env = { ...process.env, SOURCE_DATE_EPOCH: "0" };
const latex = ["pdflatex", "-interaction=nonstopmode", "-file-line-error", "paper.tex"];
for (const [program, ...words] of [latex, ["bibtex", "paper"], latex, latex]) {
  const { error, status, stdout } = spawnSync(program, words, { env, encoding: "utf8" });
  if (error !== undefined) {
    console.log(`Skipped the PDF, because ${program} is not installed. Install TeX Live to get it.`);
    process.exit(0);
  }
  if (status !== 0) {
    console.error(`${stdout}\n${program} failed; its output is above`);
    process.exit(1);
  }
}
console.log(`Wrote paper.pdf in ${process.cwd()}`);
