/** Formats the shipped notebooks and lists their fingerprints, for `npm run format`. */
import { writeFileSync } from "node:fs";
import { CHECKED_NOTEBOOKS } from "../../../lib/notebook/compiler/checked-notebooks.ts";
import { writeNotebook } from "../../../lib/notebook/notebook-file.fixture.ts";
import { readNotebook } from "../../../lib/notebook/notebook-file.ts";
import { notebookFiles } from "../../tools/test-runner/test-files.ts";
import { checkedList, formatted } from "./notebook-code.ts";

const files = notebookFiles();
for (const [i, notebook] of formatted(files.map((file) => readNotebook(file))).entries())
  writeNotebook(files[i], notebook);
writeFileSync(CHECKED_NOTEBOOKS, checkedList(files));
