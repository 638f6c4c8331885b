import { domainText } from "../../../lib/core/settings/numbers.ts";
import { callableFunctions, rangesOf } from "../../../lib/measure/comparison/formula-functions.ts";
import { code, plain, table } from "./markdown.ts";

/** Tabulates the functions that a user's equations can call. A name that models define differently gets their IDs. */
export function formulaFunctions(): string {
  const all = callableFunctions();
  const distinct = all.filter(
    (one) => one === all.find(({ key, found }) => key === one.key && found.compute === one.found.compute),
  );
  const rows = distinct.map(({ id, key, found }) => {
    const alike = distinct.filter(
      (one) => one.key === key && one.found.arguments.length === found.arguments.length,
    );
    const name = alike.length > 1 ? `${id}_${key}` : key;
    return [
      code(`${name}(${found.arguments.join(", ")})`),
      plain(
        (rangesOf(found) ?? [])
          .map((range) => domainText({ ...range, dimension: "one" }).replace("finite", "any"))
          .join("; "),
      ),
      found.result,
      plain(found.meaning),
      id && code(id),
    ];
  });
  return table(
    ["function", "ranges of the arguments", "result", "meaning", "used by"],
    rows.sort(([a], [b]) => a.localeCompare(b, "en")),
  );
}
