/** Generates the manual's list of warnings from their declarations. */
import { CODES, SCOPES } from "../../../lib/core/warning-codes.ts";
import { code, plain, table } from "./markdown.ts";

const DOUBTS = { all: "any", differs: "`differs`", lower: "`differs`, if the runs are below the model" };

export const warningTables = (): string =>
  [...Map.groupBy(Object.entries(CODES), ([, { kind }]) => kind)]
    .map(([kind, codes]) => {
      const rows = codes.map(([name, { text, scope = [], doubts }]) => [
        code(name),
        plain(text),
        scope.map((one) => SCOPES[one]).join("; "),
        doubts ? DOUBTS[doubts] : "",
      ]);
      return `### ${code(kind)}\n\n${table(["code", "meaning", "concerns", "withdraws the verdict"], rows)}`;
    })
    .join("\n\n");
