/** Node labels for diagrams. */
import type { ParameterTable, ValuesOf } from "../core/settings/parameters.ts";
import type { AnyProtocol } from "./protocol.ts";

/**
 * Returns a label for each node, such as `node 3 (client, Tokyo)`. The role and the site are each included
 * only if they differ between nodes.
 *
 * @param places the site of each node
 */
export function nodeNames(
  protocol: Pick<AnyProtocol, "role">,
  settings: ValuesOf<ParameterTable>,
  places: readonly string[],
): string[] {
  const roles = places.map((_, node) => protocol.role?.(node, settings) ?? "");
  const distinguishing = [roles, places].filter((words) => new Set(words).size > 1);
  return places.map((_, node) => {
    const words = distinguishing.map((list) => list[node]);
    return `node ${node}${words.length > 0 ? ` (${words.join(", ")})` : ""}`;
  });
}
