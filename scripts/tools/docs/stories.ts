/** Generates the list of the workbench's stories in `docs/guides/notebooks.md`. */
import { STORIES } from "../../../lib/lab/explore/stories.ts";
import { code, plain, table } from "./markdown.ts";

export const storyTable = (): string =>
  table(
    ["question", "command"],
    STORIES.map(({ id, question }) => [plain(question), code(`npx protolab lab --story ${id}`)]),
  );
