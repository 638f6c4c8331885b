/** Formats the shipped notebooks, for `npm run format`. */
import { readNotebook, writeNotebook } from "../../lib/notebook/notebook-file.ts";
import { notebookFiles } from "../test-runner/test-files.ts";
import { formatted } from "./notebook-code.ts";

const files = notebookFiles();
for (const [i, notebook] of formatted(files.map((file) => readNotebook(file))).entries())
  writeNotebook(files[i], notebook);
