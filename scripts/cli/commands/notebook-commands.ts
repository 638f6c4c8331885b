/** Declares the `notebook`, `export`, and `kernel` commands. */
import type { NotebookFlags } from "./notebook.ts";
import { type Add, type Choose, collect, examplesHelp, JSON_OPTION, QUIET_OPTION } from "./shared-options.ts";

export function addNotebooks(add: Add, choose: Choose): void {
  const notebook = "notebook start-here -p nodes=7 --report report/start-here";
  add("notebook <files...>", "run notebooks from top to bottom, without Python", notebook)
    .option(
      "-p, --parameter <key=value>",
      "set a notebook parameter, or give a table file to run the notebook once per row; repeatable",
      collect,
      [],
    )
    .option(
      "--out <file>",
      "write the executed notebook to this file, or to NAME.failed.ipynb if a cell fails (one notebook only)",
    )
    .option("--in-place", "save the outputs in the notebook itself if every cell succeeds")
    .option(
      "--report <folder>",
      "write a self-contained HTML report to this folder, named NAME.failed.html if a cell fails",
    )
    .option("--fresh", "simulate every point again, instead of reusing the results stored in .protolab/runs")
    .option("--timeout <time>", "time limit per cell", "10 min")
    .option(...QUIET_OPTION)
    .option(...JSON_OPTION)
    .action((files: readonly string[], options: NotebookFlags) =>
      choose(async (t) => (await import("./notebook.ts")).notebook(t, files, options)),
    );
  add(
    "export <path>",
    "regenerate charts and tables from a stored result",
    "export report/my-study --formats svg,pdf",
  )
    .option(
      "--formats <list>",
      "comma-separated list of svg, png, pdf, html, csv, parquet, or tex",
      "svg,png,pdf,html,csv,parquet",
    )
    .option("--out <folder>", "write the files to this folder (default: next to the result)")
    .option(
      "--allow-code",
      "let replays run JavaScript that the result contains; use it only for files you trust",
    )
    .option(...JSON_OPTION)
    .action((path: string, options: { formats: string; out?: string; json?: boolean; allowCode?: boolean }) =>
      choose(async (t) => (await import("./export.ts")).exportResult(t, path, options)),
    );
  addKernel(add, choose);
}

function addKernel(add: Add, choose: Choose): void {
  const kernel = add(
    "kernel",
    "manage the TypeScript kernel for Jupyter and VS Code",
    "kernel install",
  ).helpCommand(false);
  const part = (name: "install" | "uninstall" | "spec", summary: string): void => {
    kernel
      .command(name)
      .description(summary)
      .helpOption("--help", "print this help")
      .addHelpText("before", examplesHelp([`kernel ${name}`]))
      .option("--folder <folder>", "kernelspec folder (default: in your Jupyter data folder)")
      .action((options: { readonly folder?: string }) =>
        choose(async (t) => (await import("./kernel.ts")).kernel(t, name, options)),
      );
  };
  part("install", "add the kernel to Jupyter and VS Code");
  part("uninstall", "remove the kernel from Jupyter and VS Code");
  part("spec", "print the kernelspec that install writes");
}
