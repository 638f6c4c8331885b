/** Declares the `lab` and `site` commands. */
import type { LabFlags } from "./lab.ts";
import { type Add, type Choose, collect } from "./shared-options.ts";
import type { SiteFlags } from "./site.ts";

export function addLab(add: Add, choose: Choose): void {
  add(
    "lab [folder]",
    "open the browser workbench for a folder, a notebook, or your own protocol file",
    "lab",
    "lab --story dead-leader",
  )
    .option("--story <name>", "open one of the guided examples that the home page lists")
    .option("--port <number>", "local port (default: a fixed port for each folder)")
    .option("--no-open", "print the address without opening a browser")
    .option(
      "--app",
      "with a notebook instead of a folder: open it as an app, with sliders and results but no code",
    )
    .action((folder: string | undefined, options: LabFlags) =>
      choose(async (t) => (await import("./lab.ts")).lab(t, folder ?? ".", options)),
    );
  add("site <folder>", "export the workbench's Explore page and notebooks as a static website", "site public")
    .option("--notebook <file>", "also publish this notebook, with its outputs; repeatable", collect, [])
    .option("--protocol <file>", "also offer this file's protocol in Explore; repeatable", collect, [])
    .action((folder: string, options: SiteFlags) =>
      choose(async (t) => (await import("./site.ts")).site(t, folder, options)),
    );
}
